import { isDeepStrictEqual } from 'node:util';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { z } from 'zod';
import { EventWriter } from '../own-events.ts';
import { added, PartAdded, type Reading } from '../part-added.ts';
import type { PartContext } from '../part.ts';

const MOST_PARTS = 10_000;
/** How far an event's time may lie before the moment at which the log gets it, for a part that is just starting. */
export const LATE_MS = 60_000;

/** A start with another declaration than the one before. `at` is in epoch milliseconds. */
export type Start = Omit<z.output<typeof added>, 'part'> & { at: number };

export interface FirstStart {
  at: number;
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
export async function findFirstStart(
  context: PartContext,
  part: string,
  declared: Omit<Start, 'at' | 'ranBefore'>,
): Promise<FirstStart> {
  let found: FirstStart = { at: 0, isNow: false, starts: [] };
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

async function noteStart(
  context: PartContext,
  part: string,
  declared: Omit<Start, 'at' | 'ranBefore'>,
): Promise<FirstStart> {
  const { store, log } = context;
  const { reads, sends } = declared;
  const stream = streamOf(part);
  const append = async (expected: number, more: { ranBefore?: true } = {}) => {
    const writer = new EventWriter(context, part, { correlationid: part, causationid: stream });
    const event = writer.message(PartAdded, { part, ...declared, ...more });
    await store.append([{ stream, expected, events: [event] }]);
    return toStart(event);
  };
  const starts = await readStarts(context, part);
  const [first, last] = [starts[0], starts.at(-1)];
  if (first && last) {
    const readsAnew = reads !== undefined && !isDeepStrictEqual(last.reads, reads);
    if (readsAnew || !isDeepStrictEqual(last.sends, sends)) starts.push(await append(starts.length));
    return { at: first.at, isNow: false, starts, former: readsAnew ? last.reads : undefined };
  }
  // A recovery may have put a group that has never run at the beginning of the log.
  const ranBefore = (await log.lag(part)).some(({ committed }) => committed > 0);
  const start = await append(0, ranBefore ? { ranBefore } : {});
  const found = { at: start.at, isNow: !ranBefore, starts: [start] };
  return ranBefore && reads ? { ...found, former: { ...reads, from: 'beginning' } } : found;
}

function toStart({ time, data }: Pick<Envelope, 'time' | 'data'>): Start {
  return { ...added.parse(data), at: Date.parse(time) };
}

/**
 * Whether an event counts as having happened since a time. The log's time covers a writer whose clock is behind, and the
 * event's own time covers a recovery that has appended old events again.
 * @param record `at` is the log's time, if it is known.
 */
export function isSince(
  { at = -Infinity, envelope }: { at?: number | undefined; envelope: Envelope },
  since: number,
): boolean {
  return Date.parse(envelope.time) >= (at >= since ? since - LATE_MS : since);
}
