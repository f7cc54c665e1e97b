import { timesOf } from '@tradewind/core/retention/period.ts';
import type { Blocker } from './blockers.ts';
import type { Keeper, RetentionJob } from './job.ts';

const LEAST_TOLERANCE_MS = 60_000;

/** Returns the earliest time that this process or a database has. Of two clocks that are far apart either may be wrong, which is a blocker. */
export async function readClocks(
  { system, runtime: { clock } }: RetentionJob,
  keepers: Keeper[],
): Promise<{ now: number; blockers: Blocker[] }> {
  const toleranceMs = Math.max(LEAST_TOLERANCE_MS, timesOf(system.retention).passMs);
  let now = Math.floor(clock.now());
  for (const { service, store } of keepers) {
    const times = [await store.readClock(), clock.now()] as const;
    now = Math.min(now, times[0]);
    if (Math.abs(times[0] - times[1]) <= toleranceMs) continue;
    const [stored, own] = times.map((time) => new Date(time).toISOString());
    const why = `The clock of this process shows ${own}, and that of the database of ${service} shows ${stored}: set the wrong one.`;
    return { now, blockers: [{ since: 0, why }] };
  }
  return { now, blockers: [] };
}
