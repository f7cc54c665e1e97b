import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { CircuitBreaker, type BreakerState, type CircuitBreakerOptions } from './circuit-breaker.ts';

function open(options: Partial<CircuitBreakerOptions> = {}) {
  const time = { now: 0 };
  const clock = { now: () => time.now, elapsed: () => time.now };
  const changes: string[] = [];
  const onChange = ({ status }: BreakerState) => changes.push(`${time.now} ${status}`);
  const breaker = new CircuitBreaker({
    clock,
    onChange,
    minCalls: 4,
    openMs: 100,
    maxOpenMs: 400,
    probes: 2,
    ...options,
  });
  const call = { deadline: Infinity };
  const succeed = () => breaker.run(() => Promise.resolve('ok'), call);
  const fail = () => breaker.run(() => Promise.reject(new Error('down')), call).catch((error: Error) => error.message);
  const pending = (more = {}) => {
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    return { ended: breaker.run(() => promise, { ...call, ...more }), resolve, reject };
  };
  return { breaker, time, changes, succeed, fail, pending };
}

async function tripped(options: Partial<CircuitBreakerOptions> = {}) {
  const all = open(options);
  for (let n = 0; n < 4; n += 1) await all.fail();
  return all;
}

test('half of the calls failed: it opens, refuses at once, and says when to come back', async () => {
  const { breaker, time, succeed, fail } = open();
  await succeed();
  await succeed();
  await fail();
  expect(breaker.state.status).toBe('closed');
  await fail();
  expect(breaker.state).toEqual({ status: 'open', until: 100, openings: 1 });
  time.now = 30;
  await expect(succeed()).rejects.toMatchObject({ code: 'breaker-open', details: { retryAfterMs: 70 } });
});

test('too few calls, or old ones, say nothing', async () => {
  const { breaker, time, fail } = open({ windowMs: 1_000 });
  for (let n = 0; n < 10; n += 1) {
    time.now = n * 400;
    await fail();
  }
  expect(breaker.state.status).toBe('closed');
});

test('slow calls open it, though they succeed', async () => {
  const { breaker, time, pending } = open({ slowMs: 50 });
  const calls = [1, 2, 3, 4].map(() => pending());
  time.now = 50;
  for (const { ended, resolve } of calls) {
    resolve('late');
    await ended;
  }
  expect(breaker.state.status).toBe('open');
});

test('after its time so many probes pass, and when all succeed it closes', async () => {
  const { breaker, time, changes, succeed, pending } = await tripped();
  time.now = 100;
  const probes = [pending(), pending()];
  await expect(succeed()).rejects.toMatchObject({ code: 'breaker-open' });
  for (const { ended, resolve } of probes) {
    expect(breaker.state.status).toBe('half-open');
    resolve('well');
    await ended;
  }
  await succeed();
  expect(changes).toEqual(['0 open', '100 half-open', '100 closed']);
});

test('a probe that fails opens it for longer, up to a limit', async () => {
  const { breaker, time, fail } = await tripped();
  const spans: number[] = [];
  for (let n = 0; n < 4; n += 1) {
    if (breaker.state.status !== 'open') throw new Error(breaker.state.status);
    spans.push(breaker.state.until - time.now);
    time.now = breaker.state.until;
    await fail();
  }
  expect(spans).toEqual([100, 200, 400, 400]);
});

test('a probe whose caller leaves makes room for another; one that never ends counts as failed', async () => {
  const { breaker, time, succeed, pending } = await tripped();
  time.now = 100;
  const client = new AbortController();
  const left = pending({ deadline: 150, signal: client.signal });
  client.abort();
  left.reject(new Error('aborted'));
  await left.ended.catch(() => undefined);
  expect(breaker.state).toMatchObject({ status: 'half-open', probing: 0 });
  pending({ deadline: 150 });
  pending({ deadline: 160 });
  time.now = 160;
  await expect(succeed()).rejects.toMatchObject({ code: 'breaker-open', details: { retryAfterMs: 200 } });
  expect(breaker.state.status).toBe('open');
});

test('calls from before it opened decide nothing afterwards', async () => {
  const { breaker, time, fail, pending } = open();
  const old = pending();
  for (let n = 0; n < 4; n += 1) await fail();
  time.now = 100;
  pending();
  old.reject(new Error('down'));
  await old.ended.catch(() => undefined);
  expect(breaker.state).toMatchObject({ status: 'half-open', probing: 1 });
});

test('nothing is called while it is open, and so many probes at a time while it is half-open', async () => {
  const steps = fc.array(fc.record({ ms: fc.nat(60), fails: fc.boolean(), ends: fc.boolean() }), { maxLength: 80 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 3 }), steps, async (probes, happened) => {
      const running: { openings: number; end(): Promise<unknown> }[] = [];
      const { breaker, time } = open({ probes });
      for (const { ms, fails, ends } of happened) {
        time.now += ms;
        const { promise, resolve, reject } = Promise.withResolvers<void>();
        let called = false;
        const operation = () => {
          called = true;
          return promise;
        };
        const ended = breaker.run(operation, { deadline: Infinity }).catch(() => undefined);
        const { status, openings } = breaker.state;
        if (status === 'open') expect(called).toBe(false);
        const end = () => (fails ? reject(new Error('down')) : resolve(), ended);
        if (called) running.push({ openings: status === 'half-open' ? openings : 0, end });
        if (status === 'half-open')
          expect(running.filter((each) => each.openings === openings).length).toBeLessThanOrEqual(probes);
        if (ends) await running.shift()?.end();
      }
    }),
    { seed: 1, numRuns: 100 },
  );
});
