import { expect } from '@jest/globals';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { startCpuWatch } from './cpu-watch.ts';
import { FaultExperiment, findProblems, type FaultInjection } from './experiment.ts';
import { formatRow } from './results-page.ts';
import type { FaultRow } from './row.ts';
import type { TestBed } from './test-bed.ts';

export interface FaultUnderLoad extends FaultInjection {
  /** Name of the target, and of the fault, for the report. */
  victim: string;
  how: string;
  /** Prefix of the order ids. */
  run: string;
  /** The load, in orders a second. */
  load: number;
  warmMs: number;
  withinMs: number;
  /** How often the target's supervisor has restarted it, if the target has a supervisor. */
  deaths?(): number;
}

/** Injects a fault under load, waits for the steady state, and asserts that no order was lost or done twice. */
export async function injectUnderLoad(
  testBed: TestBed,
  { victim, how, run, load, warmMs, withinMs, deaths = () => 0, ...blow }: FaultUnderLoad,
): Promise<FaultRow> {
  const before = deaths();
  const experiment = await FaultExperiment.start(testBed, run, { perSecond: load, warmMs });
  const idleSince = startCpuWatch();
  const fault = await experiment.injectFault(blow, withinMs).catch(async (error: unknown) => {
    process.stdout.write(`${formatCheckResult((await experiment.end()).ledger)}\n`);
    throw error;
  });
  const idle = idleSince();
  const outcome = await experiment.end();
  const { counts, delivered, givenUp, resends, reads } = outcome;
  const row: FaultRow = {
    victim,
    how,
    ...experiment.clientImpact(fault),
    ...counts,
    delivered,
    givenUp,
    resends,
    ...(reads.sent > 0 && { reads }),
    deaths: deaths() - before,
    idle,
  };
  process.stdout.write(`${formatRow(row)}\n`);
  expect(findProblems(outcome)).toEqual([]);
  expect(counts.acknowledged).toBeGreaterThan(0);
  return row;
}
