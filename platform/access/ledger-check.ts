import type { LedgerReport } from '@tradewind/console/status.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { System } from '@tradewind/declaration/system.ts';
import type { SystemCheck } from '@tradewind/ledger/system-check.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import type { BrokerConnections } from './brokers.ts';

/** While queue depths lag, a message in flight may be in none of them: a breach counts if it is still there after this time. */
const DEPTHS_LAG_MS = 6_000;

/** Asks the ledger, which reads by connections of its own. @param url of a database, by the name that `accessOf` gives it. */
export function createLedgerCheck(
  system: System,
  url: (database: string) => string,
  { log, tasks }: Pick<BrokerConnections, 'log' | 'tasks'>,
): (acknowledged?: () => Iterable<string>) => Promise<CheckResult> {
  const books = system.invariants?.find((each): each is SystemCheck => each.kind === 'check');
  return async (acknowledged) => {
    if (!books) throw new Error(`the system ${system.name} declares no invariants`);
    const judge = () => books.check({ url, log, tasks }, { now: clock.now(), ...(acknowledged && { acknowledged }) });
    const verdict = await judge();
    if (verdict.holds || tasks.features.exactDepths) return verdict;
    await clock.sleep(DEPTHS_LAG_MS);
    return judge();
  };
}

/** What the console shows of a verdict. */
export function toLedgerReport({ holds, inFlight, invariants }: CheckResult): LedgerReport {
  return {
    holds,
    inFlight,
    lines: invariants.map(({ name, says, holds: each, inFlight: waiting, breaches }) => ({
      name: `${name}: ${says}`,
      holds: each,
      inFlight: waiting,
      breaches: breaches.first.map(({ subject, detail }) => `${subject}: ${detail}`),
    })),
  };
}
