import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { notificationsQueue, topics } from '@tradewind/contracts/topology.ts';
import type { LogRecord, PartitionEnds } from '@tradewind/log/port.ts';
import { tasksErrors, type QueueDepth } from '@tradewind/tasks/port.ts';
import { storeNames, type LedgerSources, type LedgerObservation } from './ledger-sources.ts';

const PAGE = 2_000;
const DEAD_LETTERS = 10_000;

/**
 * Reads everything once, in the order in which data flows: acknowledged orders, the store of orders, the other stores,
 * the log, the read models. So what moves on while this runs is met again further down, or was seen waiting. All data
 * of an order whose saga had ended by the first read is final.
 */
export async function* gather(sources: LedgerSources): AsyncIterable<LedgerObservation> {
  for (const orderId of sources.acknowledged?.() ?? []) yield { type: 'acknowledged', orderId };
  yield* stores(sources);
  yield* log(sources);
  for await (const entry of sources.provider.entries()) yield { type: 'entry', entry };
  for (const position of await sources.orderHistory.positions()) yield { type: 'history-position', ...position };
  // Between positions and rows: a record parked later was not yet passed, and one redriven later is in flight.
  if (sources.parked) for await (const parked of sources.parked.orders()) yield { type: 'parked', parked };
  for await (const row of sources.orderHistory.rows()) yield { type: 'history', row };
  yield* notifications(sources);
}

async function* stores({ stores }: LedgerSources): AsyncIterable<LedgerObservation> {
  for (const store of storeNames)
    for await (const row of stores[store].read())
      if (row.type === 'event') yield { type: 'event', store, envelope: row.envelope, event: decoded(row.envelope) };
      else if (row.type === 'unpublished') yield { ...row, store };
      else yield row;
}

/** Reads up to the end that the log had at the start: a running platform keeps writing. */
async function* log({ log }: LedgerSources): AsyncIterable<LedgerObservation> {
  for (const topic of Object.values(topics))
    for (const { partition, first, next } of await log.ends(topic))
      for await (const record of records(log, topic, { partition, first, next }))
        yield { type: 'record', record, event: decoded(record.envelope) };
}

async function* records(
  log: LedgerSources['log'],
  topic: string,
  { partition, first, next }: PartitionEnds,
): AsyncIterable<LogRecord> {
  for (let from = first; from < next;) {
    const page = await log.read(topic, partition, from, Math.min(PAGE, next - from));
    yield* page;
    from = (page.at(-1)?.offset ?? next) + 1;
  }
}

async function* notifications({ tasks, notifications }: LedgerSources): AsyncIterable<LedgerObservation> {
  const queue = (await tasks.depths()).find((each) => each.queue === notificationsQueue);
  yield { type: 'notifications-waiting', messages: queue ? countWaiting(queue) : 0 };
  if (queue)
    // whatever its depth says, which may be some seconds old
    for (const { envelope } of await tasks.deadLetters(notificationsQueue, DEAD_LETTERS))
      yield { type: 'notification-dead', message: envelope };
  for await (const row of notifications.rows()) yield { type: 'notification', row };
}

/** @throws CodedError `tasks-unavailable` while nobody can count them */
function countWaiting({ queue, ready, unsettled, retrying }: QueueDepth): number {
  if (ready === null || unsettled === null || retrying === null)
    throw tasksErrors.error('tasks-unavailable', `${queue} has no leader: how many messages wait in it is unknown`);
  return ready + unsettled + retrying;
}

function decoded(envelope: Envelope): DomainEvent | undefined {
  if (!decodeEventName(envelope)) return undefined;
  try {
    return decodeEvent(envelope);
  } catch (error) {
    if (error instanceof CodedError) return undefined;
    throw error;
  }
}
