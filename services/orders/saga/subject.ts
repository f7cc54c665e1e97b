import type { OrderEvent } from '@tradewind/contracts/catalogue.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { part } from '@tradewind/declaration/parts/custom.ts';
import type { LoadedSubject, SagaSubject } from '@tradewind/sagas/definition.ts';
import { toReleasedReason } from '../domain/cancel-reason.ts';
import { order, type Order, type OrderCommand } from '../domain/order.ts';
import { MessageFactory } from '../messaging/message-factory.ts';
import { allOrders, type LoadedOrder } from '../orders.ts';

/** Confirms or cancels an order in the commit that decides its saga, and notifies its customer. */
export const orderAsSubject = part<SagaSubject>({
  uses: [allOrders],
  sends: [notifications.NotifyCustomer],
  create({ use, runtime }) {
    const orders = use(allOrders);
    const load = async (orderId: string, fresh: boolean): Promise<LoadedSubject> => {
      const loaded = await orders.load(orderId, fresh);
      return {
        cancelledFor: cancelledFor(loaded.state),
        conclude(conclusion, cause, lostTerms) {
          const command: OrderCommand =
            conclusion.outcome === 'confirmed'
              ? { type: 'ConfirmOrder' }
              : { type: 'CancelOrder', ...toReleasedReason(conclusion) };
          const events =
            loaded.state.status === 'placed'
              ? order.decide(command, loaded.state)
              : cancelLost(loaded, command, lostTerms);
          const messages = new MessageFactory(runtime, orderId, cause);
          return {
            write: { stream: loaded.stream, expected: loaded.version, events: messages.events(events) },
            tasks: messages.notifications(events),
            committed: () => orders.cacheAppended(loaded, events),
          };
        },
      };
    };
    return { value: { load } };
  },
});

/**
 * Returns why an order counts as cancelled; undefined if it does not. An order that is missing from the store, as after
 * a restore from a backup, counts as cancelled, so that it is never confirmed.
 */
function cancelledFor(state: Order): string | undefined {
  if (state.status === 'cancelled') return state.reason;
  return state.status === 'absent' ? 'step-timed-out' : undefined;
}

/**
 * Cancels an order that a restore has lost together with its saga. The customer may have had a 202, and so is notified.
 * The event also prevents a new order with the same id, whose saga would already have ended.
 */
function cancelLost({ version }: LoadedOrder, command: OrderCommand, lostTerms: unknown): OrderEvent[] {
  const { orderId, customerId } = (lostTerms ?? {}) as { orderId?: string; customerId?: string };
  if (version > 0 || command.type !== 'CancelOrder' || !orderId || !customerId) return [];
  const { reason, detail } = command;
  return [{ type: 'OrderCancelled', data: { orderId, customerId, reason, ...(detail !== undefined && { detail }) } }];
}
