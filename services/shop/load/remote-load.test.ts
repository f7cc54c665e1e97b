import { expect, test } from '@jest/globals';
import { publishProgress } from './publish-progress.ts';
import type { Attempt } from './attempts.ts';
import { RemoteLoad, type RemoteLoadProcess } from './remote-load.ts';
import type { LoadEvent } from './load-messages.ts';

const attempt = (orderId: string, more: Partial<Attempt> = {}): Attempt => ({
  orderId,
  at: 1,
  outcome: 'waiting',
  ...more,
});
const reads = { sent: 9, slowest: 30, failed: { 'GET /: 503': 2 } };
const ended: LoadEvent = { type: 'ended', anomalies: ['odd'], resends: { ECONNRESET: 3 }, reads };
const numbered = (sayings: LoadEvent[]) => sayings.map((saying, at) => JSON.stringify({ n: at + 1, ...saying }));

/** A fake load process that prints some lines at once, and the others when it is told to end. */
function saying(first: string[], then: string[]): RemoteLoadProcess {
  const told = Promise.withResolvers<void>();
  return {
    async run(line) {
      first.forEach(line);
      await told.promise;
      then.forEach(line);
      return then.length === 0 ? 2 : 0;
    },
    end: () => Promise.resolve(told.resolve()),
  };
}

test('what a load says is known', async () => {
  const lines = numbered([
    { type: 'started' },
    { type: 'attempt', attempt: attempt('a') },
    { type: 'attempt', attempt: attempt('a', { outcome: 'acknowledged', acknowledgedAt: 9, tries: 2 }) },
    { type: 'settled', at: 11, settled: 1 },
    ended,
  ]);
  const play = new RemoteLoad(saying(lines.slice(0, 2), lines.slice(2)));
  await play.start();
  expect(play.attempts).toEqual([attempt('a')]);
  await play.stop();
  expect(play.attempts).toEqual([{ orderId: 'a', at: 1, outcome: 'acknowledged', acknowledgedAt: 9, tries: 2 }]);
  expect([play.settled, play.settledAt, play.resends, play.reads, play.anomalies]).toEqual([
    1,
    [11],
    { ECONNRESET: 3 },
    reads,
    ['odd'],
  ]);
});

test('lines that are missing, a complaint, and an end without a last word are errors', async () => {
  const [started = '', , last = ''] = numbered([{ type: 'started' }, { type: 'settled', at: 1, settled: 1 }, ended]);
  const outcome = async (...then: string[]) => {
    const play = new RemoteLoad(saying([started], then));
    await play.start();
    return play.stop();
  };
  await expect(outcome(last)).rejects.toThrow('1 lines are missing');
  await expect(outcome('load: no way', last)).rejects.toThrow('load: no way');
  await expect(outcome()).rejects.toThrow('with code 2 and without a last word');
});

test('an order is announced when it is sent, and once more when its end is known', async () => {
  const said: LoadEvent[] = [];
  const [a, b] = [attempt('a'), attempt('b', { outcome: 'refused' })];
  const play = { attempts: [a], settled: 0, settledAt: [] as number[] };
  const over = new AbortController();
  const announcing = publishProgress(play, (saying) => said.push(structuredClone(saying)), over.signal);
  a.outcome = 'acknowledged';
  play.attempts.push(b);
  Object.assign(play, { settled: 1, settledAt: [5] });
  over.abort();
  await announcing;
  expect(said).toEqual([
    { type: 'attempt', attempt: attempt('a') },
    { type: 'attempt', attempt: attempt('a', { outcome: 'acknowledged' }) },
    { type: 'attempt', attempt: b },
    { type: 'settled', at: 5, settled: 1 },
  ]);
});
