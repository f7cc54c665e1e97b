import { partitionForKey } from '@tradewind/log/partition.ts';
import type { LogRecord, PartitionEnds } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { SKEW_MS } from './by-time.ts';
import { endsOf, lastPosition, partitionPages, storePages } from './pages.ts';
import { readSpread, type Publisher } from './survey.ts';

/** This many of a store's last published events are looked for. */
const TAIL = 300;

type Published = Pick<Envelope, 'id' | 'time' | 'partitionkey'>;

/**
 * Whether a topic exists, and has the last events that its store has published. The checkpoint cannot tell that of
 * events that are newer than itself. It is safe beside a running service.
 */
export async function hasTail(publisher: Publisher): Promise<boolean> {
  const { service, store, log } = publisher;
  const last = await lastPosition(store);
  const [waiting] = await store.scan('log', 0, 1);
  const until = Math.min(last, (waiting?.id ?? Infinity) - 1);
  const events: Published[] = [];
  for await (const page of storePages(store, { after: Math.max(0, until - TAIL), until }, {}))
    events.push(...page.map(({ event: { id, time, partitionkey } }) => ({ id, time, partitionkey })));
  const all = await endsOf(log, topicOf(service));
  if (all.length === 0) return false;
  const partitions = await readSpread(publisher, all, last > 0);
  for (const [partition, own] of Map.groupBy(events, ({ partitionkey }) => partitionForKey(partitionkey, partitions))) {
    const ends = all.find((each) => each.partition === partition);
    if (!ends || !(await hasAll(publisher, ends, own))) return false;
  }
  return true;
}

/** Reads a partition backwards until it has shown these events, or is older than they are. */
async function hasAll({ service, log }: Publisher, ends: PartitionEnds, events: Published[]): Promise<boolean> {
  const missing = new Map(events.map(({ id, time }) => [id, Date.parse(time)]));
  const oldest = Math.min(...missing.values()) - SKEW_MS;
  let beginsAt = Infinity;
  for (
    let [next, length] = [ends.next, events.length];
    next > ends.first;
    [next, length] = [next - length, Math.min(length + 10, TAIL)]
  ) {
    const records: (Published & Pick<LogRecord, 'at'>)[] = [];
    const range = { ...ends, first: Math.max(ends.first, next - length), next };
    for await (const page of partitionPages(log, topicOf(service), range, {}))
      records.push(...page.map(({ at, envelope: { id, time, partitionkey } }) => ({ at, id, time, partitionkey })));
    for (const { id } of records) missing.delete(id);
    if (missing.size === 0) return true;
    if (records.length > 0 && records.every(({ at }) => at < oldest)) return false;
    if (records[0]) beginsAt = Date.parse(records[0].time) || records[0].at;
  }
  return ends.first > 0 && precedeFirstRecord(events, missing, beginsAt);
}

/**
 * Whether retention, which deletes the beginning of a partition, explains why these events are missing.
 * @param missing the time of each missing event, by its id
 */
function precedeFirstRecord(events: Published[], missing: Map<string, number>, beginsAt: number): boolean {
  const precedeFound = missing.size < events.length && events.slice(0, missing.size).every(({ id }) => missing.has(id));
  return precedeFound || Math.max(...missing.values()) <= beginsAt + SKEW_MS;
}
