import { eventsReadBy, qualifiedName } from '@tradewind/core/sagas/needs.ts';
import { isInUse } from '@tradewind/core/sagas/runtime/dormancy.ts';
import { isEventOf } from '@tradewind/event-store/continuity/compare.ts';
import type { PartitionEnds } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { endsOf, outboxRows, partitionPages } from '../log/pages.ts';
import type { Run } from '../run.ts';
import { findUnhandled, MAX_LAG_MS, type Start } from '../short/scope.ts';
import type { SagaKind } from './kind.ts';

/**
 * Yields the events of a service that the backup of a saga may not know of, in pages: those in its topic, and those in
 * its outbox if the service belongs to this release. The outbox is read first, so that no event slips from one to the other.
 */
export async function* readPublished(run: Run, kind: SagaKind, service: string): AsyncIterable<Envelope[]> {
  const { log } = kind.service.ports;
  if (!log) return;
  const waiting: Envelope[] = [];
  const store = run.storeOf(service)?.store;
  if (store) for await (const { envelope } of outboxRows(store, 'log')) waiting.push(envelope);
  const ranges: PartitionEnds[] = [];
  for (const ends of await endsOf(log, topicOf(service)))
    ranges.push({ ...ends, first: Math.max(ends.first, await findFirst(run, kind, service, ends)) });
  const { signal, onProgress } = run.options;
  const total = ranges.reduce((sum, { first, next }) => sum + next - first, 0);
  let done = 0;
  const onPage = (size: number) => onProgress?.({ phase: 'sagas', service, done: (done += size), total });
  for (const range of ranges)
    for await (const page of partitionPages(log, topicOf(service), range, { signal, onPage }))
      yield page.map(({ envelope }) => envelope).filter((event) => isEventOf(service, event));
  yield waiting;
}

/** The saga's own service is also read from its marks on, for the saga's own events. */
async function findFirst(run: Run, { service: own, definition }: SagaKind, service: string, ends: PartitionEnds) {
  const [start, { log, store }] = [run.startOf(own.name), own.ports];
  if (!start || !log) return 0;
  const isRead = eventsReadBy(definition).some((event) => event.service === service);
  const isOff = definition.dormant && store && !(await isInUse(definition, { log, store }));
  const reader = { log, group: qualifiedName(definition), maxLagMs: isOff ? 0 : MAX_LAG_MS };
  const unhandled = isRead ? await findUnhandled(reader, topicOf(service), ends, start) : Infinity;
  return service === own.name ? Math.min(offsetAfterMark(start, ends), unhandled) : unhandled;
}

function offsetAfterMark({ marks }: Start, ends: PartitionEnds): number {
  return (marks.find(({ partition }) => partition === ends.partition)?.offset ?? -1) + 1;
}
