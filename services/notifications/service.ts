import { notifications } from '@tradewind/contracts/notifications.ts';
import { counter, port, service, type DeclaredService, type Port, type PortDefinition } from 'tradewind';
import { list } from './inbox.ts';
import { lostNotifications } from './recovery.ts';
import type { Sender } from './sender.ts';
import { storedRowsImport } from './stored-rows/import.ts';
import { notifyingWorkers } from './workers.ts';

const told = counter('tradewind_notifications_total', notifications.CustomerNotified, {
  help: 'Notifications that were stored, by kind.',
  by: 'kind',
});

/**
 * The service that notifies customers when an order is confirmed, cancelled or refunded. By default it only stores the
 * messages.
 */
export default notificationsService();

/** Builds the notifications service with a sender of your own. In the simulation and in tests, nothing is sent. */
export function notificationsThrough({
  uses = [],
  open,
}: Pick<PortDefinition<Sender>, 'uses' | 'open'>): DeclaredService {
  return notificationsService(
    port<Sender>('sender', { uses, open, simulate: () => ({ send: () => Promise.resolve() }) }),
  );
}

function notificationsService(sender?: Port<Sender>): DeclaredService {
  return service(notifications, [...notifyingWorkers(sender), list, told, lostNotifications, storedRowsImport]);
}
