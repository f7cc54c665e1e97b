import type { LedgerReport } from '@tradewind/console/status.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { check } from '@tradewind/ledger/check.ts';
import { postgresSources } from '@tradewind/ledger/postgres/sources.ts';
import { States } from '@tradewind/ledger/states.ts';
import { createSpillFile } from '@tradewind/ledger/system/spill-file.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import type { BrokerConnections } from './brokers.ts';

/** While queue depths lag, a message in flight may be in none of them: a breach counts if it is still there after this time. */
const DEPTHS_LAG_MS = 6_000;
/** Some 50 MB of heap, which a pod of the charts has to spare. Further states go to a temporary file. */
const MAX_STATES = 200_000;

/** Asks the ledger, which reads by connections of its own. @param url of a database, by the name that `accessOf` gives it. */
export function createLedgerCheck(
  system: System,
  url: (database: string) => string,
  { log, tasks }: Pick<BrokerConnections, 'log' | 'tasks'>,
): (acknowledged?: () => Iterable<string>) => Promise<CheckResult> {
  const sources = postgresSources(system, url, { log, tasks });
  return async (acknowledged) => {
    const judge = () => {
      const spill = createSpillFile();
      const states = new States({ maxStates: MAX_STATES, spill });
      return check(system, sources, { now: clock.now(), acknowledged, states }).finally(spill.close);
    };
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
