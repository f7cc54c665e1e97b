import type { Envelope } from '@tradewind/messages/envelope.ts';

// Topics are read independently, so an event can be read before the one that starts its saga or makes its row. Sagas, views and
// projections keep an event that finds nothing to act on, and tell by these functions whether it has followed that cause.

/** How long an event is kept that has found nothing to act on. */
export const KEPT_MS = 7 * 86_400_000;

/** The most that the clocks of two writers may differ, if the log's clock does not correct them. */
export const CLOCK_MARGIN_MS = 1_000;

/** A record that the log got later than this was published late, or copied, so the log's time says nothing about its event. */
const TRUSTED_MS = 600_000;

/** An event, with the time at which the log got it, if it comes from the log. */
export interface TimedEvent {
  envelope: Pick<Envelope, 'time'>;
  at?: number | undefined;
}

/** An event as a view or a projection keeps it. */
export interface KeptEvent extends TimedEvent {
  topic: string;
  envelope: Envelope;
}

/** Names the events that are read in their true order: those of one key of one topic. */
export function laneOf({ topic, envelope }: KeptEvent): string {
  return `${topic} ${envelope.tenant ?? ''} ${envelope.partitionkey}`;
}

/**
 * Selects, among events that were read before another, those that may have happened after it.
 * @param isDrastic says of an event that it counts only if its writer's clock shows it to be later.
 */
export function followersOf<Entry extends { event: KeptEvent }>(
  cause: KeptEvent,
  read: readonly Entry[],
  isDrastic: (entry: Entry) => boolean,
): Entry[] {
  const ownLane = laneOf(cause);
  const since = earliestTimeOf(cause);
  const follows = (entry: Entry) =>
    causedUntil(entry.event) >= since && (entry.event.envelope.time >= cause.envelope.time || !isDrastic(entry));
  const following = new Set<string>();
  return read.filter((entry) => {
    const lane = laneOf(entry.event);
    if (lane !== ownLane && follows(entry)) following.add(lane);
    return following.has(lane);
  });
}

/** Returns the earliest time at which an event has happened, by the clocks of its writer and of the log. */
export function earliestTimeOf(event: TimedEvent): number {
  return Math.min(...clocksOf(event));
}

/** Returns the time up to which another event may be the cause of this one. */
export function causedUntil(event: TimedEvent): number {
  return Math.max(...clocksOf(event)) + CLOCK_MARGIN_MS;
}

function clocksOf({ envelope, at }: TimedEvent): number[] {
  const written = Date.parse(envelope.time);
  return at !== undefined && Math.abs(at - written) <= TRUSTED_MS ? [written, at] : [written];
}
