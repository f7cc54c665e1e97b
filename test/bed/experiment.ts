import path from 'node:path';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { withBed, type Bed } from './bed.ts';
import type { Project } from './project.ts';

/** What was measured, and whether that meets its goal. */
export interface Verdict {
  holds: boolean;
  says: string;
}

/** Plays an experiment on a bed of its own, and ends the process: with 1 after an error or a verdict that does not hold. */
export async function experiment(play: (bed: Bed) => Promise<unknown>): Promise<never> {
  await withBed(path.parse(process.argv[1]!).name, (bed) => {
    bed.isKept = process.env.E2E_KEEP === '1';
    return play(bed);
  });
  process.exit();
}

/** Prints a verdict. The experiment goes on after one that does not hold, and fails at its end. */
export function report(what: string, { holds, says }: Verdict): void {
  console.log(`${holds ? '✓' : '✗'} ${what}: ${says}`);
  if (!holds) process.exitCode = 1;
}

/** Asks whether the ledger holds, has each of these ids, and finds nothing in flight. */
export async function judgeLedger(project: Project, acknowledged?: Iterable<string>, wait?: string): Promise<Verdict> {
  return toVerdict(await project.checkLedger(acknowledged, wait));
}

export function toVerdict(result: CheckResult): Verdict {
  const holds = result.holds && [result, ...result.invariants].every(({ inFlight }) => inFlight === 0);
  return { holds, says: holds ? `all ${result.invariants.length} invariants hold` : formatCheckResult(result) };
}
