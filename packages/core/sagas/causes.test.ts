import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { aggregate, contract, get, id, post, saga, service, worker, z, type Part } from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

const job = z.object({ jobId: id });
const fee = job.extend({ cents: z.int() });
const jobs = contract('jobs', {
  commands: { Pass: job, Offer: job, Charge: fee, Refund: fee },
  events: { Passed: job, Offered: job, Charged: job, Refunded: job },
});

let bed: SystemTestBed;
let calls: [string, number][];
beforeEach(() => void ([bed, calls] = [new SystemTestBed(), []]));
afterEach(() => bed.stop());

let isDown = false;
const begin = saga(jobs, 'dispatch', { input: job, id: 'jobId' });
function jobsWith(dispatch: Part & Parameters<typeof get>[1]) {
  return service(jobs, [
    aggregate(jobs, 'job', {
      id: 'jobId',
      initial: {},
      decide: { Pass: jobs.Passed, Offer: jobs.Offered },
      evolve: {},
    }),
    worker(jobs.Charge, {
      run(data) {
        calls.push(['charge', data.cents]);
        if (isDown) throw new Error('the provider is down');
        return jobs.Charged(data);
      },
    }),
    worker(jobs.Refund, { run: (data) => (calls.push(['refund', data.cents]), jobs.Refunded(data)) }),
    post('/passes', jobs.Pass),
    post('/jobs', dispatch as typeof begin),
    get('/jobs/{id}', dispatch as typeof begin),
  ]);
}
const send = (to: Replica, path: string) => bed.request(to, `POST ${path}`, { body: { jobId: 'j1' } });

describe('the wait of a second round', () => {
  const WAIT = { key: 'jobId', timeout: '6s', tolerated: true } as const;
  const TWICE = { until: () => false, atMost: 2, tolerated: true } as const;
  const rounds = ({ asks = false, early = false }) =>
    begin.repeat(
      'rounds',
      (round) =>
        (asks ? (round.step(jobs.Offer, { done: jobs.Offered, mayStay: true }) as never) : round)
          .waitFor(jobs.Passed, { ...WAIT, early })
          .wait('5s'),
      TWICE,
    );

  // The first wait runs until second 6, and its round ends 5 s after it.
  test.each<[string, Parameters<typeof rounds>[0], number[], boolean]>([
    ['is not ended by a late answer to the first', { asks: true }, [8], false],
    ['is not ended by a second answer to the first', { asks: true }, [1, 2], false],
    ['is not ended by the event for which the first has waited in vain', {}, [8], false],
    ['is ended by its own answer', { asks: true }, [12], true],
    ['is ended by the next event of a series that nobody asks for', {}, [1, 2], true],
    ['is ended by a late answer if it says early', { asks: true, early: true }, [8], true],
  ])('%s', async (...[, options, seconds, isEnded]) => {
    const declared = jobsWith(rounds(options));
    const replica = await bed.start(declared);
    await send(replica, '/jobs');
    for (const [at, second] of seconds.entries()) {
      await bed.clock.sleep(1_000 * (second - (seconds[at - 1] ?? 0)));
      await send(replica, '/passes');
    }
    expect(await ending(bed, replica, '/jobs/j1')).toMatchObject({ outcome: 'confirmed' });
    expect(/"step":"passed~2","answer"/.test(JSON.stringify(bed.stored('jobs')))).toBe(isEnded);
    await expectLedgerToHold(bed, declared);
  });
});

test('a repeat and an undo have the data that their step was first sent with, whatever is released since', async () => {
  const withFee = (cents: number) => {
    const data = ({ jobId }: { jobId: string }) => ({ jobId, cents });
    return jobsWith(
      begin
        .step(jobs.Charge, { done: jobs.Charged, data })
        .undo(jobs.Refund, { done: jobs.Refunded, data })
        .waitFor(jobs.Passed, { key: 'jobId', timeout: '1m' }),
    );
  };
  isDown = true;
  const old = await bed.start(withFee(1_200));
  await send(old, '/jobs');
  await bed.clock.sleep(1_000);
  await old.stop();
  const next = await bed.start(withFee(1_050));
  await bed.clock.sleep(60_000);
  isDown = false;
  expect(await ending(bed, next, '/jobs/j1', 600_000)).toMatchObject({ outcome: 'cancelled' });
  expect([...new Set(calls.map(String))]).toEqual(['charge,1200', 'refund,1200']);
  await expectLedgerToHold(bed, withFee(1_050));
});

test('an undo has the default that its schema had when its step was sent', async () => {
  const withDefault = (cents: number) => {
    const priced = job.extend({ cents: z.int().default(cents) });
    const till = contract('till', {
      commands: { Charge: priced, Refund: priced },
      events: { Charged: job, Refunded: job, Paid: job },
    });
    const paying = saga(till, 'pay', { input: job, id: 'jobId' })
      .step(till.Charge, { done: till.Charged } as never)
      .undo(till.Refund, { done: till.Refunded } as never)
      .waitFor(till.Paid, { key: 'jobId', timeout: '1m' });
    return service(till, [
      worker(till.Charge, { run: (data) => (data.cents < 0 ? till.Paid(data) : till.Charged(data)) }),
      worker(till.Refund, { run: (data) => (calls.push(['refund', data.cents]), till.Refunded(data)) }),
      post('/jobs', paying),
      get('/jobs/{id}', paying),
    ]);
  };
  const old = await bed.start(withDefault(200));
  await send(old, '/jobs');
  await bed.clock.sleep(1_000);
  await old.stop();
  expect(await ending(bed, await bed.start(withDefault(50)), '/jobs/j1', 600_000)).toMatchObject({
    outcome: 'cancelled',
  });
  expect(calls).toEqual([['refund', 200]]);
  await expectLedgerToHold(bed, withDefault(50));
});
