import { storeUnreadyReasons } from '@tradewind/chassis/service.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { count } from '@tradewind/chassis/config.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import { part, port, service, settings, type Port } from 'tradewind';
import { notificationRoutes } from './http/notification-routes.ts';
import { problems } from './http/problems.ts';
import { consumeNotifications, queues } from './messaging/handlers.ts';
import { DurableNotifications, memoryNotifications } from './model/memory/model.ts';
import { migrate } from './model/postgres/migrate.ts';
import { openPostgresNotifications } from './model/postgres/model.ts';
import { rebuildLost } from './rebuild-lost.ts';
import type { Sender } from './sender.ts';

export const notificationModel = port('notification-model', {
  database: 'service',
  migrate,
  open: ({ url, watch }) => openPostgresNotifications({ url, watch }),
  simulate: ({ durable }) => memoryNotifications(durable(() => new DurableNotifications())),
});

const consumerSettings = settings({ PREFETCH: count.default(50).describe('Messages handled at the same time') });

/**
 * The service that notifies customers when an order is confirmed, cancelled or refunded. By default it only stores the
 * messages.
 */
export default notificationsService();

export function notificationsService(sender?: Port<Sender>): DeclaredService {
  const outcomes = part({
    uses: [notificationModel, consumerSettings, ...(sender ? [sender] : [])],
    queues,
    create({ tasks, runtime, use }) {
      const model = use(notificationModel);
      const parts = { tasks, model, sender: sender && use(sender), ...runtime };
      return {
        routes: notificationRoutes(model),
        problems,
        start: () => consumeNotifications(parts, use(consumerSettings).PREFETCH),
        unreadyReasons: () => storeUnreadyReasons(model),
        recovery: {
          review: async (review) => (review.isOpen(notificationModel) ? rebuildLost(model, review) : undefined),
        },
      };
    },
  });
  return service(notifications, [outcomes]);
}
