import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { readDuration, toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';

const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];
const SHORTEST_MS = 10_000;

interface HasRetention {
  readonly name: string;
  readonly retention?: Duration | undefined;
}

/** The times that follow from the option `retention`, in milliseconds. A short period shortens them all, for tests. */
export function timesOf(retention: Duration | undefined) {
  const periodMs = readDuration(retention ?? '') ?? Infinity;
  return {
    periodMs,
    /** The time between two passes of the job. It is also the margin for clocks that differ. */
    passMs: Math.min(HOUR_MS, periodMs / 10),
    /** A younger message is far from the horizon, so that need not be read. It also holds after the option has changed. */
    youngMs: Math.min(DAY_MS, periodMs / 2),
  };
}

/** No period, by which everything is kept, is the longest. */
export function isLonger(period: Duration | undefined, other: Duration | undefined): boolean {
  return timesOf(period).periodMs > timesOf(other).periodMs;
}

/** @throws CodedError `declaration-invalid` */
export function checkPeriod({ name, retention }: HasRetention): void {
  if (retention !== undefined && toMilliseconds(retention, `the retention of ${name}`) < SHORTEST_MS)
    refuseDeclaration(`the retention of ${name} is ${retention}: write days, such as 90d, or at least 10s for a test`);
}

export function findDoubtsOfPeriod({ name, retention }: HasRetention): string[] {
  return timesOf(retention).periodMs <= 7 * DAY_MS
    ? [`the retention of ${name} is ${retention}, which suits only a test: no backup that is older can be recovered`]
    : [];
}

/**
 * Checks that each service declares the retention of its system. A pod loads its own service only, so it must know it.
 * @throws CodedError `declaration-invalid`
 */
export function checkSamePeriod(system: HasRetention, services: readonly HasRetention[]): void {
  checkPeriod(system);
  const other = services.find(({ retention }) => retention !== system.retention);
  if (other)
    refuseDeclaration(
      `${system.name} and its service ${other.name} differ in the option retention: give the system and each service the same`,
    );
}
