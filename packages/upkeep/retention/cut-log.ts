import { NOTICE_PREFIX, expiryIn } from '@tradewind/core/retention/notice.ts';
import { placeOf } from '@tradewind/core/retention/runtime/progress.ts';
import { isEventOf } from '@tradewind/event-store/continuity/compare.ts';
import { horizonLevel, type Horizon } from '@tradewind/event-store/horizon.ts';
import type { Log, PartitionEnds } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Pass, Keeper } from './job.ts';
import { toNotice } from './remove.ts';
import { keepSegmentOnDisk, rollSegments } from './segments.ts';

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
  await cutRecords(pass, keeper);
  await rollSegments(pass, keeper);
}

async function cutRecords(pass: Pass, keeper: Keeper): Promise<void> {
  const { service, store, log, counts } = keeper;
  for (let hasMore = true; hasMore;) {
    const { revision, data: old } = await horizonLevel.read(store);
    const cut = await findCutOf(pass, keeper, PAGES_A_CUT);
    const before = Math.max(old.before, pass.horizon);
    if (!cut.isWorthIt) return horizonLevel.write(store, revision, { ...old, before });
    const recent = old.misdated && old.misdated.to >= before ? old.misdated : undefined;
    const horizon = {
      before,
      position: Math.max(old.position, cut.position),
      firsts: cut.firsts,
      misdated: widen(recent, Object.values(cut.misdated ?? {})),
    };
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

/** Counts the records that `cutLog` would drop. */
export async function countCut(pass: Pass, keeper: Keeper): Promise<number> {
  const { isWorthIt, records } = await findCutOf(pass, keeper, Infinity);
  return isWorthIt ? records : 0;
}

/** Reads the records of a topic that are before the horizon. */
async function findCutOf(pass: Pass, { service, store, log }: Keeper, maxPages: number): Promise<Cut> {
  const cut: Cut = { position: 0, firsts: [], records: 0, isWorthIt: false, hasMore: false };
  for (const ends of await log.ends(topicOf(service))) {
    let pages = 0;
    cut.firsts[ends.partition] = ends.first;
    for await (const { records, next } of readOld(log, { topic: topicOf(service), ...ends }, pass)) {
      const own = records.map(({ envelope }) => envelope).filter((event) => isEventOf(service, event));
      cut.misdated = widen(
        cut.misdated,
        own.map(({ time }) => Date.parse(time)).filter((time) => time >= pass.horizon),
      );
      cut.position = Math.max(cut.position, await store.lastPositionOf(own.map(placeOf)));
      cut.firsts[ends.partition] = next;
      cut.records += records.length;
      cut.isWorthIt ||= own.length === 0 || !own.every(isAboutNotices) || keepSegmentOnDisk(pass, log, records);
      await pass.rest({ done: records.at(-1)?.at ?? 0, of: pass.horizon });
      if ((pages += 1) < maxPages) continue;
      cut.hasMore = cut.isWorthIt = true;
      break;
    }
  }
  return cut;
}

/** A record that is dated in the future is as old as the next one behind it, or older. */
async function* readOld(
  log: Log,
  { topic, partition, first, next: end }: PartitionEnds & { topic: string },
  { horizon, runtime: { clock } }: Pass,
) {
  for (let from = first; from < end;) {
    const page = await log.read(topic, partition, from, PAGE);
    const young = page.find(({ at }) => at >= horizon && at <= clock.now());
    const last = page.findLast(({ at, offset }) => at < horizon && offset < (young?.offset ?? Infinity));
    const next = last ? (page.find(({ offset }) => offset > last.offset)?.offset ?? last.offset + 1) : from;
    if (next === from) return;
    yield { records: page.filter(({ offset }) => offset < next), next };
    from = young ? end : next;
  }
}

function isAboutNotices(event: Envelope): boolean {
  return expiryIn(event)?.streams.every((stream) => stream.startsWith(NOTICE_PREFIX)) ?? false;
}

function widen(span: Horizon['misdated'], times: number[]): Horizon['misdated'] {
  const all = [...Object.values(span ?? {}), ...times];
  return all.length > 0 ? { from: Math.min(...all), to: Math.max(...all) } : undefined;
}
