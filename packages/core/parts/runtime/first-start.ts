import { isDeepStrictEqual } from 'node:util';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { z } from 'zod';
import { EventWriter } from '../own-events.ts';
import { added, PartAdded, type Reading } from '../part-added.ts';
import type { PartContext } from '../part.ts';
import { readEnds } from './past-events.ts';

const MOST_PARTS = 10_000;
/** How far an event's time may lie before the moment at which the log gets it, for a part that is just starting. */
export const LATE_MS = 60_000;

/** A start with another declaration than the one before. `at` is in epoch milliseconds. */
export type Start = Omit<z.output<typeof added>, 'part'> & { at: number };

/** From when on events count for a part. */
export type Since = Pick<Start, 'at' | 'ends'>;

export const ALWAYS: Since = { at: -Infinity };

/** What a start notes. The ends of `topic` are noted with it. */
type Declared = Omit<Start, 'at' | 'ranBefore' | 'ends'> & { topic?: string };

export interface FirstStart {
  /** Whether this start is the first. */
  isNow: boolean;
  /** The first start and each one with a changed declaration, oldest first. */
  starts: Start[];
  /** What the part has read so far, if this start changes that. */
  former?: Reading | undefined;
}

/**
 * Finds when a part first started in any process, and notes what it reads. Both are stored as events, so that a
 * recovery brings them back.
 * @param part its consumer group.
 */
export async function findFirstStart(context: PartContext, part: string, declared: Declared): Promise<FirstStart> {
  let found: FirstStart = { isNow: false, starts: [] };
  await retryOnConflict(context.runtime, async () => void (found = await noteStart(context, part, declared)));
  if (context.retention && found.isNow && (await horizonLevel.read(context.store)).revision > 0)
    context.runtime.logger.warn(
      { code: 'declaration-doubtful' },
      `${part} is new, and gets no event that is older than the retention of ${context.retention}`,
    );
  return found;
}

/** Reads the noted starts of a part, oldest first. */
export async function readStarts({ store }: Pick<PartContext, 'store'>, part: string): Promise<Start[]> {
  return (await store.load([{ stream: streamOf(part) }])).flatMap(({ events }) => events.map(toStart));
}

/** Lists the parts that have ever started, of those whose consumer group has a prefix. The names are without it. */
export async function listStarted({ store }: Pick<PartContext, 'store'>, prefix: string): Promise<string[]> {
  const streams = await store.listStreams(streamOf(prefix), '', MOST_PARTS);
  return streams.map(({ stream }) => stream.slice(streamOf(prefix).length));
}

function streamOf(part: string): string {
  return `engine.added:${part}`;
}

async function noteStart(context: PartContext, part: string, { topic, ...declared }: Declared): Promise<FirstStart> {
  const { store, log } = context;
  const { reads, sends } = declared;
  const stream = streamOf(part);
  const append = async (expected: number, more: { ranBefore?: true } = {}) => {
    const writer = new EventWriter(context, part, { correlationid: part, causationid: stream });
    const ends = topic === undefined ? {} : { ends: await readNextOffsets(log, topic) };
    const event = writer.message(PartAdded, { part, ...declared, ...ends, ...more });
    await store.append([{ stream, expected, events: [event] }]);
    return toStart(event);
  };
  const starts = await readStarts(context, part);
  const last = starts.at(-1);
  if (last) {
    const readsAnew = reads !== undefined && !isDeepStrictEqual(last.reads, reads);
    if (readsAnew || !isDeepStrictEqual(last.sends, sends)) starts.push(await append(starts.length));
    return { isNow: false, starts, former: readsAnew ? last.reads : undefined };
  }
  // A recovery may have put a group that has never run at the beginning of the log.
  const ranBefore = (await log.lag(part)).some(({ committed }) => committed > 0);
  const start = await append(0, ranBefore ? { ranBefore } : {});
  const found = { isNow: !ranBefore, starts: [start] };
  return ranBefore && reads ? { ...found, former: { ...reads, from: 'beginning' } } : found;
}

function toStart({ time, data }: Pick<Envelope, 'time' | 'data'>): Start {
  return { ...added.parse(data), at: Date.parse(time) };
}

async function readNextOffsets(log: PartContext['log'], topic: string): Promise<number[]> {
  const ends = await readEnds(log, topic);
  return ends.toSorted((a, b) => a.partition - b.partition).map(({ next }) => next);
}

/**
 * Whether an event counts as having happened since a start. Its place in the log covers clocks that are behind, and the event's
 * own time covers a recovery that has appended old events again.
 * @param record has the event's place and the log's time, if they are known.
 */
export function isSince(record: Pick<LogRecord, 'envelope'> & Partial<LogRecord>, since: Since): boolean {
  const { envelope, at = -Infinity, partition = 0, offset = -1 } = record;
  const isAppendedLater = at >= since.at || (since.ends !== undefined && offset >= (since.ends[partition] ?? 0));
  return Date.parse(envelope.time) >= (isAppendedLater ? since.at - LATE_MS : since.at);
}
