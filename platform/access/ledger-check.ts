import type { LedgerReport } from '@tradewind/console/status.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { check } from '@tradewind/ledger/check.ts';
import { postgresSources } from '@tradewind/ledger/postgres/sources.ts';
import { States } from '@tradewind/ledger/states.ts';
import { createSpillFile } from '@tradewind/ledger/system/spill-file.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import type { BrokerConnections } from './brokers.ts';

/**
 * A breach counts only if it is still there after this time, since queue depths lag and can miss a message in flight.
 */
const DEPTHS_LAG_MS = 6_000;
/**
 * The most states that the ledger keeps in memory, about 50 MB, which fits the charts' pods. The rest go to a temporary
 * file.
 */
const MAX_STATES = 200_000;

/**
 * Creates a ledger check that reads through its own connections.
 * @param url gives a database's URL, by the name that `accessOf` gives it.
 */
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

/** Reduces the result of a ledger check to what the console shows. */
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
