import type { Duration } from '@tradewind/messages/duration.ts';
import { isLonger, timesOf } from '../period.ts';

/** A new or shorter period waits this long, unless no data is older than this. */
const GRACE_MS = 86_400_000;

const UNITS: Record<string, string> = { ms: 'millisecond', s: 'second', m: 'minute', h: 'hour', d: 'day' };

/** A period that deletes nothing yet, so that it can be taken back. Times are by the database's clock, in epoch milliseconds. */
export interface PendingPeriod {
  period: Duration;
  until: number;
}

/** The period by which a store's data may be deleted, and a shorter one that waits. */
export interface Grace {
  inForce?: Duration | undefined;
  pending?: PendingPeriod | undefined;
}

/** Returns the state once a release has this period. @param oldest the time of the store's oldest event */
export function withPeriod(
  before: Grace,
  period: Duration | undefined,
  { now, oldest }: { now: number; oldest: number },
): Grace {
  const { inForce, pending } = asOf(before, now);
  if (!period || !isLonger(inForce, period)) return { inForce: period };
  if (pending?.period === period) return before;
  const isAtStake = now - oldest > Math.max(GRACE_MS, timesOf(period).periodMs - GRACE_MS);
  return isAtStake ? { inForce, pending: { period, until: now + GRACE_MS } } : { inForce: period };
}

export function asOf(grace: Grace, now: number): Grace {
  return grace.pending && grace.pending.until <= now ? { inForce: grace.pending.period } : grace;
}

/** Returns the time before which data goes once the wait has ended. */
export function horizonOf({ period, until }: PendingPeriod): number {
  return until - timesOf(period).periodMs;
}

/** Says what will go and when. The unit is spelled out, since `6m` is easily taken for months. */
export function describePending(pending: PendingPeriod): string {
  const { period, until } = pending;
  const spelled = period.replace(/[a-z]+$/, (unit) => ` ${UNITS[unit]}${period === `1${unit}` ? '' : 's'}`);
  const [when, before] = [until, horizonOf(pending)].map((at) => `${new Date(at).toISOString().slice(0, 19)}Z`);
  return (
    `The new retention of ${spelled} waits until ${when}. Then the ended sagas, closed aggregates and records of the log from before ${before} are deleted. ` +
    `Count them with tradewind storage expire --dry-run. Release a longer period to keep them, or delete them now with tradewind storage expire --confirm ${period}.`
  );
}
