import { NOTICE_PREFIX, expiryIn } from '@tradewind/declaration/retention/notice.ts';
import { isEventOf } from '@tradewind/event-store/continuity/compare.ts';
import { horizonLevel, type Horizon } from '@tradewind/event-store/horizon.ts';
import type { Log, PartitionEnds } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { timeOf } from './blockers.ts';
import type { Pass, Keeper } from './job.ts';
import { toNotice } from './remove.ts';

const PAGE = 1_000;
/** The log is cut after at most this many pages of each partition, so that a killed job has not read much in vain. */
const PAGES_A_CUT = 20;

interface Cut extends Omit<Horizon, 'before'> {
  records: number;
  /** False if the records are only notices about notices. Cutting those would write another, for ever. */
  isWorthIt: boolean;
  hasMore: boolean;
}

/** Stores a service's new horizon, and then drops the records of its topic from before it. */
export async function cutLog(pass: Pass, keeper: Keeper): Promise<void> {
  const { service, store, log, counts } = keeper;
  for (let hasMore = true; hasMore;) {
    const { revision, data: old } = await horizonLevel.read(store);
    const cut = await findCutOf(pass, keeper, PAGES_A_CUT);
    const before = Math.max(old.before, pass.horizon);
    if (!cut.isWorthIt) return horizonLevel.write(store, revision, { ...old, before });
    const horizon = { before, position: Math.max(old.position, cut.position), firsts: cut.firsts };
    const { stream, event } = toNotice(
      pass,
      keeper,
      { key: NOTICE_PREFIX },
      { streams: [], tombstones: false, horizon },
    );
    await store.append([{ stream, expected: 0, events: [event] }], {
      levels: [horizonLevel.toChange(revision, horizon)],
    });
    for (const [partition, first] of cut.firsts.entries()) await log.truncate(topicOf(service), partition, first);
    counts.records += cut.records;
    ({ hasMore } = cut);
  }
}

/** Reads the records of a topic that are before the horizon. */
export async function findCutOf(pass: Pass, { service, store, log }: Keeper, maxPages = Infinity): Promise<Cut> {
  const cut: Cut = { position: 0, firsts: [], records: 0, isWorthIt: false, hasMore: false };
  for (const ends of await log.ends(topicOf(service))) {
    let pages = 0;
    cut.firsts[ends.partition] = ends.first;
    for await (const { records, next } of readOld(log, { topic: topicOf(service), ...ends }, pass.horizon)) {
      const own = records.map(({ envelope }) => envelope).filter((event) => isEventOf(service, event));
      const places = own.map(({ subject: stream, streamversion: version = 0 }) => ({ stream, version }));
      cut.position = Math.max(cut.position, await store.lastPositionOf(places));
      cut.firsts[ends.partition] = next;
      cut.records += records.length;
      cut.isWorthIt ||= own.length === 0 || !own.every(isAboutNotices);
      await pass.rest();
      if ((pages += 1) < maxPages) continue;
      cut.hasMore = cut.isWorthIt = true;
      break;
    }
  }
  return cut;
}

async function* readOld(
  log: Log,
  { topic, partition, first, next: end }: PartitionEnds & { topic: string },
  horizon: number,
) {
  for (let from = first; from < end;) {
    const page = await log.read(topic, partition, from, PAGE);
    const young = page.find((record) => timeOf(record) >= horizon);
    const next = young?.offset ?? (page.at(-1)?.offset ?? from - 1) + 1;
    if (next === from) return;
    yield { records: page.filter(({ offset }) => offset < next), next };
    from = young ? end : next;
  }
}

function isAboutNotices(event: Envelope): boolean {
  return expiryIn(event)?.streams.every((stream) => stream.startsWith(NOTICE_PREFIX)) ?? false;
}
