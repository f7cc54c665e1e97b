import { expect, test } from '@jest/globals';
import { httpErrors } from '@tradewind/chassis/http/client.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { refusal } from '@tradewind/resilience/errors.ts';
import { Registry } from 'prom-client';
import { countFailures } from './program-failures.ts';

const aborted = httpErrors.error('http-aborted');

test.each([
  ['a 503', 503, 0, 2],
  ['a 422', 422, 0, 0],
  ['no connection', httpErrors.error('http-unreachable'), 0, 2],
  ['a refusal by our own limit', refusal('overloaded', 0), 0, 1],
  ['a caller who leaves at once', aborted, 50, 1],
  ['a caller who has waited in vain', aborted, 10_000, 2],
])('the failures in a row after a 502 and %s', async (_, second, takesMs, expected) => {
  let now = 0;
  const options = { clock: { ...systemClock, elapsed: () => now }, metrics: new Registry() };
  for (const outcome of [502, second]) {
    const send = async () => {
      now += takesMs;
      if (typeof outcome !== 'number') throw outcome;
      return { status: outcome, headers: {}, body: Buffer.alloc(0) };
    };
    const signal = outcome === aborted ? AbortSignal.abort() : undefined;
    const request = { service: 'routing', method: 'POST', path: '/', headers: {}, deadline: Infinity, signal };
    await Promise.allSettled([countFailures({ send }, options).send(request)]);
  }
  expect(await options.metrics.metrics()).toContain(`program_failed_calls{program="routing"} ${expected}`);
  now += 300_000;
  expect(await options.metrics.metrics()).toContain('program_failed_calls{program="routing"} 0');
});
