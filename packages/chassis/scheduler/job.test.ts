import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { startJob, type JobDefinition } from './job.ts';
import { Scheduler } from './scheduler.ts';

/** Starts a job with a pause of one second. `runs` has the times at which it has begun. */
function start(definition: Partial<JobDefinition> = {}) {
  const clock = new VirtualClock();
  const [scheduler, began, runs, errors] = [new Scheduler(clock), clock.now(), [] as number[], [] as unknown[]];
  const job = startJob(scheduler.clock, {
    everyMs: 1_000,
    ...definition,
    run: async (signal) => (runs.push(clock.now() - began), definition.run?.(signal)),
    onError: (error) => errors.push(error),
  });
  return { clock, scheduler, job, runs, errors };
}

test('a job goes on after a failure, and without a pause while it says so', async () => {
  const outcomes = ['again', 'again', 'fails'];
  const { clock, job, runs, errors } = start({
    run: async () => (outcomes[0] === 'fails' ? Promise.reject(outcomes.shift()) : outcomes.shift()),
  });
  await clock.sleep(2_500);
  await job.stop();
  await clock.sleep(5_000);
  expect({ runs, errors }).toEqual({ runs: [0, 0, 0, 1_000, 2_000], errors: ['fails'] });
});

test('a wish that comes during a run is followed by another run, which does not overlap it', async () => {
  const bed = start({ pausesFirst: true, run: (): Promise<void> => bed.clock.sleep(100) });
  await bed.clock.sleep(1_050);
  bed.job.runSoon();
  await bed.clock.sleep(1_000);
  await bed.job.stop();
  expect(bed.runs).toEqual([1_000, 1_100]);
});

test.each([
  [{}, [0]],
  [{ restsAtMostMs: 2_000 }, [0, 2_000]],
  [{ rests: false }, [0, 1_000, 2_000, 3_000]],
])('in a resting process, a job with %j runs at %j', async (timing, expected) => {
  const { clock, scheduler, job, runs } = start(timing);
  scheduler.restAfter(0);
  await clock.sleep(3_500);
  await job.stop();
  expect(runs).toEqual(expected);
});
