import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { contract, handler, id, post, RetryAfter, saga, service, worker, z, type Part } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

const job = z.object({ jobId: id, customerId: id });
type Job = z.infer<typeof job>;
const desk = contract('desk', { commands: { Do: job }, events: { Done: job.extend({ text: z.string() }) } });
const doing = saga(desk, 'doing', { input: job, id: 'jobId' }).step(desk.Do, { done: desk.Done, mayStay: true });
type Options = Omit<Parameters<typeof worker<typeof desk.Do, void>>[1], 'run'>;

let bed: SystemTestBed;
let calls: { jobId: string; at: number }[];
let done: string[];

beforeEach(() => {
  bed = new SystemTestBed();
  calls = [];
  done = [];
});
afterEach(() => bed.stop());

/** @param answer returns the text of the event, or throws */
function workerOf(answer: (data: Job) => string, options: Options = {}) {
  return worker(desk.Do, {
    ...options,
    run(data) {
      calls.push({ jobId: data.jobId, at: bed.clock.now() });
      const text = answer(data);
      done.push(data.jobId);
      return desk.Done({ ...data, text });
    },
  });
}

const start = (part: Part) => bed.start(service(desk, [part, post('/jobs', doing)]));
const order = (to: Replica, jobId: string, customerId = jobId) =>
  bed.request(to, 'POST /jobs', { body: { jobId, customerId } });
const pass = (ms: number) => bed.clock.sleep(ms);
const listGaps = () => calls.slice(1).map(({ at }, index) => Math.round((at - calls[index]!.at) / 1_000));

function turnAway(wait: string, holds?: 'worker'): never {
  throw new RetryAfter(wait, { holds });
}

describe('a wait that a provider names again and again', () => {
  test.each(['0', 'Thu, 01 Jan 1998 00:00:00 GMT', '1s'])('grows from %s to the longest backoff', async (wait) => {
    await order(await start(workerOf(() => turnAway(wait))), 'a');
    await pass(300_000);
    expect([calls.length < 45, listGaps().at(-1)]).toEqual([true, 30]);
  });

  test('is kept at first, and for good if maxWait allows no longer one', async () => {
    await order(await start(workerOf(() => turnAway('2s'), { retries: { maxWait: '2s' } })), 'a');
    await pass(60_000);
    expect(new Set(listGaps())).toEqual(new Set([2]));
  });

  test('holds the other commands back for no longer than it asks', async () => {
    const replica = await start(workerOf(({ jobId }) => (jobId === 'a' ? turnAway('1s', 'worker') : '')));
    await order(replica, 'a');
    await pass(200_000);
    const before = calls.length;
    await bed.clock.until(() => calls.length > before, 60_000);
    await order(replica, 'b');
    await pass(3_000);
    expect(done).toEqual(['b']);
  });

  test('grows for a hand-written handler too', async () => {
    const create = () => async () => {
      calls.push({ jobId: 'a', at: bed.clock.now() });
      turnAway('0');
    };
    await order(await start(handler([desk.Do], { create })), 'a');
    await pass(60_000);
    expect(calls.length).toBeLessThan(60);
  });
});

test.each([
  [1, 3_000],
  [5, 180_000],
])('beside 200 keys that are dead, a key that fails %i times goes on within %i ms', async (failures, ms) => {
  const answer = ({ jobId }: Job) => {
    const nth = calls.filter((call) => call.jobId === jobId).length;
    if (jobId !== 'healthy' || nth <= failures) throw new Error('503');
    return '';
  };
  const replica = await start(workerOf(answer, { limits: { each: { by: 'customerId', atOnce: 1 } } }));
  for (let n = 0; n < 200; n += 1) await order(replica, `gone${n}`);
  await pass(10_000);
  await order(replica, 'healthy');
  await pass(ms);
  expect(done).toEqual(['healthy']);
});

test.each<[string, unknown, RegExp]>([
  ['is too large', 'x'.repeat(1_000_000), /event-invalid: .* is over 900000 bytes/],
  ['has a NUL', 'a\0b', /(event|message)-invalid/],
  ['fits no schema', 7, /message-invalid/],
])('an answer that %s is paid for once, until its dead letter is redriven', async (_, unusable, reason) => {
  let text = unusable as string;
  const replica = await start(workerOf(() => text));
  await order(replica, 'a');
  await pass(600_000);
  const letters = await replica.ports.tasks!.deadLetters('desk.do', 9);
  expect([calls.length, letters]).toMatchObject([1, [{ reason: expect.stringMatching(reason) }]]);
  text = 'short';
  await replica.ports.tasks!.redrive('desk.do');
  await pass(2_000);
  expect(bed.happened('desk')).toEqual(['done']);
});
