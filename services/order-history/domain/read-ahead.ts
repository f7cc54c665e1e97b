import type { AuditChunk, OrderPart } from './changes.ts';
import { fold } from './fold.ts';
import type { OrderView } from './order-view.ts';
import type { RecordedEvent } from './recorded-event.ts';

/**
 * Returns the view that an order will have once the read model has folded these events of the order's own stream. The
 * state of the saga stays that of `view`, since it comes from another stream.
 * @param view undefined if the read model lacks the order.
 */
export function viewAhead(view: OrderView | undefined, events: RecordedEvent[]): OrderView | undefined {
  const [change] = fold(events, new Map()).orders;
  if (!change?.order) return view;
  const { orderId, order, updatedAt } = change;
  const before = view ?? placedView(orderId, order);
  if (!before) return undefined;
  const { at: settledAt, ...why } = order.settled ?? {};
  return {
    ...before,
    status: order.status,
    ...why,
    ...(settledAt !== undefined && { settledAt }),
    version: order.version,
    updatedAt: Math.max(before.updatedAt, updatedAt),
  };
}

function placedView(orderId: string, { placed }: OrderPart): OrderView | undefined {
  if (!placed) return undefined;
  const { customerId, lines, total, at } = placed;
  return { orderId, customerId, status: 'placed', lines, total, placedAt: at, version: 1, updatedAt: at };
}

/** Adds the events that an audit trail lacks. Each is a chunk of its own, so that it can fill a gap. */
export function trailAhead(chunks: AuditChunk[], events: RecordedEvent[]): AuditChunk[] {
  const lacking = events.filter(
    ({ kind, version }) =>
      !chunks.some((chunk) => chunk.kind === kind && chunk.first <= version && version <= chunk.last),
  );
  return [...chunks, ...lacking.flatMap((event) => fold([event], new Map()).audit)];
}
