import type { Clock } from '@tradewind/chassis/clock.ts';
import type { CheckResult } from './check-result.ts';

const POLL_INTERVAL_MS = 500;

/** Checks again until everything has settled, something is broken, or `waitMs` have passed. @returns the last result */
export async function waitUntilSettled(
  checkLedger: () => Promise<CheckResult>,
  { clock, waitMs }: { clock: Clock; waitMs: number },
): Promise<CheckResult> {
  const until = clock.elapsed() + waitMs;
  for (;;) {
    const result = await checkLedger();
    const left = until - clock.elapsed();
    if (!result.holds || result.inFlight === 0 || left <= 0) return result;
    await clock.sleep(Math.min(POLL_INTERVAL_MS, left));
  }
}
