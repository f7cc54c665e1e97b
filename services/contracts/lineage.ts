import type { Lineage } from '@tradewind/messages/envelope.ts';

/**
 * Returns the lineage of an answer to a saga: it correlates with the order, also if the saga is that of a refund. A
 * consumer that has parked an event of the order then holds back these events too, which follow it in their stream.
 */
export function ofOrder(lineage: Lineage, { orderId }: { orderId: string }): Lineage {
  return { ...lineage, correlationid: orderId };
}
