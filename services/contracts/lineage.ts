import type { Lineage } from '@tradewind/messages/envelope.ts';

/**
 * Sets the correlation id of a participant's answer to the order's id, even if the saga is that of a refund. A consumer
 * that has parked an event of the order then also holds back these answers, which follow that event in their stream.
 */
export function ofOrder(lineage: Lineage, { orderId }: { orderId: string }): Lineage {
  return { ...lineage, correlationid: orderId };
}
