import { decodeEventName } from '@tradewind/contracts/codec.ts';
import { z } from 'tradewind';
import { correctRequester } from './actor.ts';
import { streamKinds, type AuditEntry } from './audit-entry.ts';

/** One event of an order's audit trail. */
export const auditEvent = z.object({
  time: z.iso.datetime(),
  event: z.string(),
  type: z.string(),
  summary: z.string(),
  stream: z.string(),
  version: z.int().min(1),
  id: z.string(),
  causation: z.string().meta({ description: 'Id of the message or request that caused it.' }),
  actor: z.string().meta({
    description:
      'Who caused it: `customer:ID`, `operator:ID`, `service:NAME`, or `unknown`. Customers read `operator:staff` for every operator.',
  }),
});

export type AuditEvent = z.output<typeof auditEvent>;

/**
 * Returns the audit trail of an order, sorted by time. The clocks of the services differ, so an event never comes
 * before an earlier one of its stream, nor before its cause.
 */
export function timeline(entries: AuditEntry[], order: { customerId: string }): AuditEvent[] {
  const kinds = new Set([...streamKinds, ...entries.map(({ kind }) => kind)]);
  const threads = [...kinds].map((kind) =>
    entries.filter((entry) => entry.kind === kind).sort((a, b) => a.version - b.version),
  );
  const pending = new Set(entries.map(({ id }) => id));
  const events: AuditEvent[] = [];
  for (let next = takeNext(threads, pending); next; next = takeNext(threads, pending))
    events.push(toAuditEvent(next, order));
  return correctRequester(events);
}

/**
 * Takes the earliest of the streams' next events whose causing event is not still pending. If each one waits for its
 * cause (a cycle), it takes the earliest of all.
 */
function takeNext(threads: AuditEntry[][], pending: Set<string>): AuditEntry | undefined {
  let best: { thread: AuditEntry[]; entry: AuditEntry; waits: boolean } | undefined;
  for (const thread of threads) {
    const [entry] = thread;
    if (!entry) continue;
    const waits = pending.has(entry.causation);
    if (!best || (best.waits && !waits) || (best.waits === waits && entry.time < best.entry.time))
      best = { thread, entry, waits };
  }
  if (best) pending.delete(best.entry.id);
  return best?.thread.shift();
}

function toAuditEvent({ orderId, kind, ...entry }: AuditEntry, { customerId }: { customerId: string }): AuditEvent {
  const stream = `${kind}-${kind === 'customer' ? customerId : orderId}`;
  return { ...entry, event: decodeEventName(entry) ?? entry.type, stream };
}
