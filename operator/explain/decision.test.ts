import { expect, test } from '@jest/globals';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { NO_BACKOFFS } from '../damping/damped-plan.ts';
import type { Deployment } from '../kubernetes/objects.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import type { Decision } from './decision.ts';
import { withDecisions } from './serve-decisions.ts';

const clock = new VirtualClock();
const now = clock.now();
const decision: Decision = {
  spec: { deployment: 'letters', minReplicas: 0, maxReplicas: 5, scaleDownAfterSeconds: 60 },
  finding: {
    state: 'scaled',
    from: 3,
    plan: { replicas: 3, reason: 'SignalUnreadable', history: [], backoffs: NO_BACKOFFS, shrinksAt: 42_000 },
    readings: [
      { signal: 'queueDepth letters', state: 'read', value: 120, replicas: 2, handles: '100 at a time' },
      { signal: 'prometheus up', state: 'unreadable', problem: 'no answer' },
    ],
    deployment: {} as Deployment,
  },
  at: { now: now - 500, elapsed: 2_000 },
};
const other: Handler = () => Promise.resolve({ status: 418, headers: {}, body: '' });
const ask = async (path: string, decisions: ReadonlyMap<string, Decision> | undefined) => {
  const handler = withDecisions(other, { clock, decisions: () => decisions, leader: () => undefined, port: 1 });
  const { status, body } = await handler({ method: 'GET', path, headers: {}, body: Buffer.alloc(0) });
  return [status, String(body)];
};

test('a decision is told with all that it was made of', async () => {
  expect(await ask('/decisions/any', new Map([['any', decision]]))).toEqual([
    200,
    `SIGNAL              READ        A REPLICA HANDLES  WANTS
queueDepth letters  120         100 at a time      2
prometheus up       unreadable                     no fewer

deployment  letters
decided     0.5 s ago
bounds      0 to 5 replicas
result      stays at 3
why         a signal cannot be read, so the Deployment is not scaled down
until       ${new Date(now + 39_500).toISOString()}
problem     prometheus up: no answer
`,
  ]);
});

test('what is not known is said, and other paths go on', async () => {
  expect(await ask('/decisions/nobody', new Map())).toEqual([
    404,
    expect.stringContaining('no ResilientService nobody'),
  ]);
  expect(await ask('/decisions/any', undefined)).toEqual([503, expect.stringContaining('No operator leads')]);
  expect(await ask('/metrics', undefined)).toEqual([418, '']);
});
