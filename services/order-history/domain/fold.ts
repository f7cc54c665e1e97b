import type { OrderEvent, SagaEvent } from '@tradewind/contracts/catalogue.ts';
import { findActor } from './actor.ts';
import type {
  AuditChunk,
  AuditEntry,
  Changes,
  ProjectedStreams,
  ProjectedStream,
  OrderChange,
  OrderPart,
  Settlement,
  Tally,
} from './changes.ts';
import type { RecordedEvent } from './recorded-event.ts';
import { evolveSagaState } from './saga-state.ts';
import { toStorableText, summarizeEvent } from './summary.ts';

/**
 * Turns a batch of events into changes of a read model: at most one for each order, and one chunk of audit trail for
 * each stream. Events that the model has already, or that are twice in the batch, have no effect.
 * @param held the state of the events' streams in the model.
 */
export function fold(events: Iterable<RecordedEvent>, held: ProjectedStreams): Changes {
  const batch: FoldState = {
    held: new Map(held),
    orders: new Map(),
    audit: new Map(),
    tally: {},
    settlements: [],
    duplicates: 0,
  };
  for (const event of events) foldEvent(batch, event);
  return {
    orders: [...batch.orders.values()],
    audit: [...batch.audit.values()],
    tally: batch.tally,
    settlements: batch.settlements,
    duplicates: batch.duplicates,
  };
}

interface FoldState {
  held: Map<string, ProjectedStream>;
  orders: Map<string, OrderChange>;
  audit: Map<string, AuditChunk>;
  tally: Tally;
  settlements: Settlement[];
  duplicates: number;
}

function foldEvent(batch: FoldState, event: RecordedEvent): void {
  const before = batch.held.get(event.key);
  if (before && event.version <= before.version) {
    batch.duplicates += 1;
    return;
  }
  const at = Date.parse(event.envelope.time);
  batch.held.set(event.key, foldOrderChange(batch, event, before, at));
  addAuditEntry(batch, event, at);
}

/**
 * Folds an event into the batch's pending update of the order's view. Only events of the order's own stream and of its
 * saga change the view.
 * @returns the new projected state of the event's stream
 */
function foldOrderChange(
  batch: FoldState,
  event: RecordedEvent,
  before: ProjectedStream | undefined,
  at: number,
): ProjectedStream {
  const { kind, orderId, version, event: fact, envelope } = event;
  if (kind !== 'order' && kind !== 'saga') return { version };
  const order = batch.orders.get(orderId) ?? { orderId, updatedAt: at };
  batch.orders.set(orderId, order);
  order.updatedAt = Math.max(order.updatedAt, at);
  if (kind === 'order') {
    order.order = foldOrderPart(order.order, fact as OrderEvent, version, at);
    return countOrder(batch, order.order, before, { at, traceparent: envelope.traceparent });
  }
  const state = evolveSagaState(before?.saga, fact as SagaEvent);
  order.saga = { version, state };
  moveTally(batch.tally, before?.saga && `saga:${before.saga}`, `saga:${state}`);
  return { version, saga: state };
}

/**
 * Updates the status counts for an order's event, and records how long the order took to settle.
 * @returns the new projected state of the order's stream
 */
function countOrder(
  { tally, settlements }: FoldState,
  { version, status, placed }: OrderPart,
  before: ProjectedStream | undefined,
  { at, traceparent }: { at: number; traceparent: string | undefined },
): ProjectedStream {
  moveTally(tally, before?.status && `order:${before.status}`, `order:${status}`);
  const placedAt = before?.placedAt ?? placed?.at;
  if (placedAt === undefined) return { version, status };
  if (status !== 'placed') settlements.push({ outcome: status, ms: at - placedAt, traceparent });
  return { version, status, placedAt };
}

function foldOrderPart(before: OrderPart | undefined, event: OrderEvent, version: number, at: number): OrderPart {
  switch (event.type) {
    case 'OrderPlaced': {
      const { customerId, lines, total } = event.data;
      return { ...before, version, status: 'placed', placed: { customerId, lines, total, at } };
    }
    case 'OrderConfirmed':
      return { ...before, version, status: 'confirmed', settled: { at } };
    case 'OrderCancelled': {
      const { reason, detail } = event.data;
      return {
        ...before,
        version,
        status: 'cancelled',
        settled: { at, reason, ...(detail && { detail: toStorableText(detail) }) },
      };
    }
  }
}

function moveTally(tally: Tally, from: keyof Tally | undefined, to: keyof Tally): void {
  if (from === to) return;
  if (from) tally[from] = (tally[from] ?? 0) - 1;
  tally[to] = (tally[to] ?? 0) + 1;
}

function addAuditEntry(
  batch: FoldState,
  { key, kind, orderId, version, event: fact, envelope }: RecordedEvent,
  at: number,
): void {
  const entry: AuditEntry = {
    version,
    at,
    type: envelope.type,
    id: envelope.id,
    causation: envelope.causationid,
    ...findActor(fact, envelope),
    summary: summarizeEvent(fact),
  };
  const chunk = batch.audit.get(key);
  if (!chunk) {
    batch.audit.set(key, { kind, orderId, first: version, last: version, entries: [entry] });
    return;
  }
  chunk.last = version;
  chunk.entries.push(entry);
}
