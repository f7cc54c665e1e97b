import type { Log } from '@tradewind/log/port.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import type { CheckResult } from './check-result.ts';

/** A check of a whole system, listed among its invariants. */
export interface SystemCheck {
  kind: 'check';
  check(
    reach: { url: (database: string) => string; log: Log; tasks: Tasks },
    options: { now: number; acknowledged?: () => Iterable<string> },
  ): Promise<CheckResult>;
}
