import { storeUnreadyReasons } from '@tradewind/chassis/service.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { part } from '@tradewind/declaration/parts/custom.ts';
import { count } from '@tradewind/chassis/config.ts';
import { port } from '@tradewind/declaration/parts/port.ts';
import { settings } from '@tradewind/declaration/parts/settings.ts';
import { service } from '@tradewind/declaration/service.ts';
import { notificationRoutes } from './http/notification-routes.ts';
import { problems } from './http/problems.ts';
import { consumeNotifications, queues } from './messaging/handlers.ts';
import { DurableNotifications, memoryNotifications } from './model/memory/model.ts';
import { migrate } from './model/postgres/migrate.ts';
import { openPostgresNotifications } from './model/postgres/model.ts';

export const notificationModel = port('notification-model', {
  database: 'service',
  migrate,
  open: ({ url, watch }) => openPostgresNotifications({ url, watch }),
  simulate: ({ durable }) => memoryNotifications(durable(() => new DurableNotifications())),
});

const consumerSettings = settings({ PREFETCH: count.default(50).describe('Messages handled at the same time') });

const outcomes = part({
  uses: [notificationModel, consumerSettings],
  queues,
  create({ tasks, runtime, use }) {
    const model = use(notificationModel);
    return {
      routes: notificationRoutes(model),
      problems,
      start: () => consumeNotifications({ tasks, model, ...runtime }, use(consumerSettings).PREFETCH),
      unreadyReasons: () => storeUnreadyReasons(model),
    };
  },
});

/** Notifies customers when an order is confirmed, cancelled or refunded. */
export default service(notifications, [outcomes]);
