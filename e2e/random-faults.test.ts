import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { e2eConfig } from './harness/config.ts';
import { FaultExperiment, findProblems } from './harness/experiment.ts';
import { planFaults, type PlannedFault } from './harness/fault-plan.ts';
import { combineTargets, type FaultTarget } from './harness/faults.ts';
import { openTestBed } from './harness/open-test-bed.ts';
import type { LocalTestBed } from './harness/test-bed.ts';

const { load, faults, seed } = e2eConfig(process.env);
const USUAL_WITHIN_MS = 300_000;
const say = (line: string) => void process.stdout.write(`${line}\n`);
let testBed: LocalTestBed | undefined;
beforeAll(async () => {
  testBed = await openTestBed('random', seed);
});
afterAll(async () => {
  await testBed?.bed.close();
});

test(
  `${faults} faults at random, some before the platform has recovered from the last (SEED=${seed}): no order is lost, none is done twice`,
  async () => {
    if (!testBed) throw new Error('the platform did not start');
    testBed.bed.isKept = true; // The flag is reset at the end, if the test passes.
    const victims = testBed.targets;
    const plan = planFaults(
      seededRandom(seed),
      victims.map(({ name }) => name),
      faults,
    );
    say(`SEED=${seed} FAULTS=${faults} LOAD=${load}`);
    const experiment = await FaultExperiment.start(testBed, 'random', { perSecond: load, warmMs: 5_000 });
    try {
      for (const [at, fault] of plan.entries()) {
        await inject(fault, victims);
        const until = await waitForNext(experiment, fault);
        say(
          `${at + 1}/${faults}  ${fault.victims.join(' and ')} ${fault.how}${fault.how === 'stopped' ? ` for ${fault.ms} ms` : ''}; ${until}`,
        );
      }
      await experiment.waitForSteadyState(Date.now(), Date.now() + USUAL_WITHIN_MS);
    } finally {
      const outcome = await experiment.end();
      const { counts, delivered, givenUp } = outcome;
      say(`${formatCheckResult(outcome.ledger)}\n${JSON.stringify({ ...counts, givenUp, delivered })}`);
      expect(findProblems(outcome)).toEqual([]);
    }
    testBed.bed.isKept = false;
  },
  faults * 60_000 + 900_000,
);

async function inject({ victims, how, ms }: PlannedFault, all: FaultTarget[]): Promise<void> {
  await combineTargets(all.filter(({ name }) => victims.includes(name))).inject(how, ms);
}

async function waitForNext(experiment: FaultExperiment, { pauseMs }: PlannedFault): Promise<string> {
  const since = Date.now();
  if (pauseMs === undefined)
    return `steady after ${(((await experiment.waitForSteadyState(since, since + USUAL_WITHIN_MS)) - since) / 1_000).toFixed(1)} s`;
  await sleep(pauseMs);
  return `${experiment.inFlight} orders in flight`;
}
