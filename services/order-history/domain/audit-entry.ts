import { orderId } from '@tradewind/contracts/ids.ts';
import { z } from 'tradewind';

/** The kinds of stream that hold events of an order, in the sequence in which they start. */
export const streamKinds = ['order', 'saga', 'customer', 'reservation', 'payment', 'refunds'] as const;

/** What is stored of one event of an order. */
export const auditEntry = z.object({
  orderId,
  /** The start of the stream's name. The rest is the id of the order, or that of its customer. */
  kind: z.string(),
  version: z.int(),
  time: z.iso.datetime(),
  type: z.string(),
  id: z.string(),
  causation: z.string(),
  actor: z.string(),
  summary: z.string(),
});

export type AuditEntry = z.output<typeof auditEntry>;

export function kindOf(stream: string): string {
  return stream.slice(0, stream.indexOf('-'));
}

/** Whether a trail has the event of a stream at `version`, or a later one. Every trail has the version 0. */
export function reaches(entries: AuditEntry[], kind: 'order' | 'saga', version = 0): boolean {
  return version === 0 || entries.some((entry) => entry.kind === kind && entry.version >= version);
}
