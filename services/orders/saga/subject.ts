import { encodeEvent, newAttributes } from '@tradewind/contracts/codec.ts';
import { splitRefundId } from '@tradewind/contracts/ids.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { part, type EventIn, type Lineage, type PartContext, type SagaSubject } from 'tradewind';
import { toReleasedReason } from '../domain/cancel-reason.ts';
import { conclude, order, type Order } from '../domain/order.ts';
import { refunds } from '../domain/refund.ts';

type Conclusion = Parameters<Awaited<ReturnType<SagaSubject['load']>>['conclude']>[0];
type OwnEvent = EventIn<typeof orders>;

/** Confirms or cancels an order in the commit that decides its saga. */
export const orderAsSubject = part<SagaSubject>({
  uses: [order],
  create: (context) => ({
    value: {
      async load(orderId, fresh) {
        const cached = await context.use(order).load(orderId, { fresh });
        const loaded = cached.version === 0 && !fresh ? await context.use(order).load(orderId) : cached;
        return {
          cancelledFor: cancelledFor(loaded.state),
          conclude(conclusion, lineage, lostTerms) {
            const events =
              loaded.version === 0 ? cancelLost(conclusion, lostTerms) : conclude(loaded.state, conclusion);
            return toCommit(context, { ...loaded, orderId }, events, lineage);
          },
        };
      },
    },
  }),
});

/** Ends a pending refund in the commit that decides its saga. */
export const refundAsSubject = part<SagaSubject>({
  uses: [refunds],
  create: (context) => ({
    value: {
      async load(refundId) {
        const { orderId } = splitRefundId(refundId);
        const loaded = await context.use(refunds).load(orderId);
        const pending = loaded.state.items.filter((each) => each.refundId === refundId && each.status === 'pending');
        return {
          conclude(conclusion, lineage) {
            const events = pending.map(({ customerId, amount }) => {
              const data = { refundId, orderId, customerId, amount };
              return conclusion.outcome === 'confirmed'
                ? orders.OrderRefunded(data)
                : orders.RefundRejected({ ...data, detail: conclusion.detail ?? conclusion.reason });
            });
            return toCommit(context, { ...loaded, orderId }, events, lineage);
          },
        };
      },
    },
  }),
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
function cancelLost(conclusion: Conclusion, lostTerms: unknown): OwnEvent[] {
  const { orderId, customerId } = (lostTerms ?? {}) as { orderId?: string; customerId?: string };
  if (conclusion.outcome === 'confirmed' || !orderId || !customerId) return [];
  return [orders.OrderCancelled({ orderId, customerId, ...toReleasedReason(conclusion) })];
}

function toCommit(
  context: PartContext,
  { orderId, stream, version }: { orderId: string; stream: string; version: number },
  events: OwnEvent[],
  lineage: Lineage,
) {
  const ofOrder = { ...lineage, correlationid: orderId };
  const encoded = events.map((event) => encodeEvent(event, newAttributes(context, orderId, ofOrder)));
  return { write: { stream, expected: version, events: encoded }, tasks: [], committed: () => undefined };
}
