import { decodeEventName } from '@tradewind/contracts/codec.ts';
import { correctRequester, readActor } from './actor.ts';
import type { AuditChunk, AuditEntry } from './changes.ts';
import { streamKinds, eventStreamName, type StreamKind } from './order-stream.ts';

/** One event of an order's audit trail. */
export interface AuditEvent {
  /** The event's time, in RFC 3339 format and UTC. */
  time: string;
  /** Name of the event, such as `OrderPlaced`. */
  event: string;
  /** Wire type, such as `tradewind.order.placed.v2`. */
  type: string;
  summary: string;
  stream: string;
  version: number;
  id: string;
  /** The id of the message or request that caused the event. */
  causation: string;
  /** Who caused the event: `customer:ID`, `operator:ID`, `service:NAME` or `unknown`. */
  actor: string;
}

interface StreamEntries {
  kind: StreamKind;
  entries: AuditEntry[];
}

/**
 * Returns the audit trail of an order, sorted by time. The clocks of the services differ, so an event never comes
 * before an earlier one of its stream, nor before its cause.
 */
export function timeline(chunks: AuditChunk[], order: { orderId: string; customerId: string }): AuditEvent[] {
  const threads = streamKinds
    .map((kind): StreamEntries => ({
      kind,
      entries: chunks
        .filter((chunk) => chunk.kind === kind)
        .sort((a, b) => a.first - b.first)
        .flatMap((chunk) => chunk.entries),
    }))
    .filter((thread) => thread.entries.length > 0);
  const pending = new Set(threads.flatMap((thread) => thread.entries.map((entry) => entry.id)));
  const events: AuditEvent[] = [];
  for (let next = takeNext(threads, pending); next; next = takeNext(threads, pending))
    events.push(toAuditEvent(next, order));
  return correctRequester(events);
}

/**
 * Takes the earliest of the streams' next events whose causing event is not still pending. If each one waits for its
 * cause (a cycle), it takes the earliest of all.
 */
function takeNext(threads: StreamEntries[], pending: Set<string>): { kind: StreamKind; entry: AuditEntry } | undefined {
  let best: { thread: StreamEntries; entry: AuditEntry; waits: boolean } | undefined;
  for (const thread of threads) {
    const entry = thread.entries[0];
    if (!entry) continue;
    const waits = pending.has(entry.causation);
    if (!best || (best.waits && !waits) || (best.waits === waits && entry.at < best.entry.at))
      best = { thread, entry, waits };
  }
  if (!best) return undefined;
  best.thread.entries.shift();
  pending.delete(best.entry.id);
  return { kind: best.thread.kind, entry: best.entry };
}

function toAuditEvent(
  { kind, entry }: { kind: StreamKind; entry: AuditEntry },
  order: { orderId: string; customerId: string },
): AuditEvent {
  const { at, type, summary, version, id, causation } = entry;
  return {
    time: new Date(at).toISOString(),
    event: decodeEventName({ type }) ?? type,
    type,
    summary,
    stream: eventStreamName(kind, order),
    version,
    id,
    causation,
    actor: readActor(entry),
  };
}
