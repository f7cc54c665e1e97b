import { RECEIPTS_AT_ONCE } from '@tradewind/core/commands/runtime/receipt-copies.ts';
import type { Receipt } from '@tradewind/core/commands/runtime/receipt.ts';
import { EventWriter } from '@tradewind/core/parts/own-events.ts';
import { NOTICE_PREFIX, HistoryExpired, type ExpiryNotice } from '@tradewind/core/retention/notice.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { LEVEL_KINDS } from '@tradewind/event-store/levels/kinds.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { loadPages } from '@tradewind/event-store/stream-pages.ts';
import { keyOfPartition, partitionForKey } from '@tradewind/log/partition.ts';
import { withoutData, type Envelope } from '@tradewind/messages/envelope.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import type { Pass, Keeper } from './job.ts';

/** One commit deletes this many streams at most. Appends to them, and on one database all appends, wait for its end. */
const BATCH = 50;

/** A stream that is to be deleted, without its events. */
export interface Doomed {
  stream: string;
  version: number;
  key: string;
  tenant: string | undefined;
  /** The levels that go in the same commit. */
  levels?: string[];
}

/** Describes a stream by its last event. */
export function doom({ subject: stream, streamversion: version = 0, partitionkey: key, tenant }: Envelope): Doomed {
  return { stream, version, key, tenant };
}

export function toNotice(
  { runtime }: Pass,
  { declared }: Keeper,
  { key, tenant }: { key: string; tenant?: string | undefined },
  data: ExpiryNotice,
) {
  const stream = NOTICE_PREFIX + runtime.random.id();
  const lineage = { correlationid: NOTICE_PREFIX, causationid: stream, ...SYSTEM, ...tenantField(tenant) };
  return { stream, event: new EventWriter({ ...declared, runtime }, key, lineage).message(HistoryExpired, data) };
}

/**
 * Deletes streams, each with a notice in its own partition. So a view reads the notice after the stream's events, and before those
 * of a worker's stream that begins again. A stream that has got a new event stays.
 * @returns how many are deleted
 */
export async function removeStreams(pass: Pass, keeper: Keeper, all: Doomed[], tombstones: boolean): Promise<number> {
  if (all.length === 0) return 0;
  const { store } = keeper;
  const { data: horizon } = await horizonLevel.read(store);
  const spread = await store.pinPartitions(horizon.firsts.length);
  const remove = async (streams: Doomed[]): Promise<number> => {
    const [{ key = '', tenant } = {}] = streams;
    const place = { key: keyOfPartition(partitionForKey(key, spread), spread), tenant };
    const notice = toNotice(pass, keeper, place, { streams: streams.map(({ stream }) => stream), tombstones, horizon });
    try {
      await store.remove({
        streams,
        leavesTombstones: tombstones,
        levels: streams.flatMap(({ levels = [] }) => levels),
        notice,
      });
      return streams.length;
    } catch (error) {
      if (!storeErrors.is(error, 'stream-conflict')) throw error;
      const half = streams.length >> 1;
      return half === 0 ? 0 : (await remove(streams.slice(0, half))) + (await remove(streams.slice(half)));
    }
  };
  let removed = 0;
  for (const group of Map.groupBy(all, ({ key, tenant = '' }) => `${partitionForKey(key, spread)} ${tenant}`).values())
    while (group.length > 0) {
      removed += await remove(group.splice(0, BATCH));
      await pass.rest();
    }
  return removed;
}

/** Deletes what a service keeps about these commands. @param mayGo tells by a command's receipt whether it is meant */
export async function removeReceipts(
  { store, counts }: Keeper,
  commandIds: string[],
  mayGo: (receipt: Receipt) => boolean = () => true,
): Promise<void> {
  const { receipt, failure } = LEVEL_KINDS;
  const namesOf = (id: string) => [receipt.name + id, failure.name + id];
  for (const waiting = [...new Set(commandIds)]; waiting.length > 0;) {
    const ids = waiting.splice(0, RECEIPTS_AT_ONCE);
    const found = new Map((await store.findLevels(ids.flatMap(namesOf))).map(({ name, data }) => [name, data]));
    const meant = ids.filter((id) => mayGo(found.get(receipt.name + id) ?? {}));
    const levels = meant.flatMap(namesOf).filter((name) => found.has(name));
    if (levels.length > 0) await store.remove({ streams: [], levels });
    counts.receipts += levels.filter((name) => name.startsWith(receipt.name)).length;
  }
}

/** Returns those of these events that are the last of their streams. */
export async function findLastEvents({ store }: Keeper, events: Envelope[]): Promise<Envelope[]> {
  const newest = [...new Map(events.map((event) => [event.subject, event])).values()];
  const next = newest.map(doom).map(({ stream, version }) => ({ stream, version: version + 1 }));
  const later = next.length > 0 ? await store.findEventIds(next) : [];
  return newest.filter((_, at) => later[at] === undefined);
}

/**
 * Loads one stream page by page.
 * @param keep returns what to keep of a page. By default, that is its events without their data.
 * @returns undefined unless the stream has events, and all of them are old
 */
export async function loadIfOld(
  { isOld }: Pass,
  { store }: Keeper,
  stream: string,
  keep: (page: Envelope[]) => Envelope[] | Promise<Envelope[]> = (page) => page.map(withoutData),
): Promise<Envelope[] | undefined> {
  const kept: Envelope[][] = [];
  for await (const { events } of loadPages(store, { stream })) {
    if (events.length === 0 || !events.every(isOld)) return undefined;
    kept.push(await keep(events));
  }
  return kept.flat();
}
