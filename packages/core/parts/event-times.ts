import type { Envelope } from '@tradewind/messages/envelope.ts';

// Topics are read independently, so an event can be read before the one that starts its saga or makes its row. Such an event is kept.
// Sagas and views tell by `earliestTimeOf` and `causedUntil` whether a kept event may have followed its cause. Projections share only
// the lanes and `KEPT_MS`: they compare the writers' times without a margin, in tables/projection/kept-keys.ts.

/** How long an event is kept that has found nothing to act on. */
export const KEPT_MS = 7 * 86_400_000;

/** Two events that are closer in time than this may have happened in either order. */
const CLOCK_MARGIN_MS = 1_000;

/** A record that the log got later than this was published late, or copied, so the log's time says nothing about its event. */
const TRUSTED_MS = 600_000;

/** How far a writer's clock is taken to be wrong, in either direction, if the log's time cannot correct it. */
const UNCORRECTED_SKEW_MS = 30_000;

/** An event, with the time at which the log got it, if it comes from the log. */
export interface TimedEvent {
  envelope: Pick<Envelope, 'time'>;
  at?: number | undefined;
}

/** An event as a view keeps it. */
export interface KeptEvent extends TimedEvent {
  topic: string;
  envelope: Envelope;
}

/** Names the events that are read in their true order: those of one key of one topic. */
export function laneOf({ topic, envelope }: Pick<KeptEvent, 'topic' | 'envelope'>): string {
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

/** Returns the times between which an event has happened. */
function clocksOf({ envelope, at }: TimedEvent): number[] {
  const written = Date.parse(envelope.time);
  if (at === undefined) return [written];
  if (Math.abs(at - written) <= TRUSTED_MS) return [written, at];
  return [written - UNCORRECTED_SKEW_MS, written + UNCORRECTED_SKEW_MS];
}
