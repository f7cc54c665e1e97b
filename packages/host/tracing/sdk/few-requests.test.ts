import { expect, test } from '@jest/globals';
import { ROOT_CONTEXT, SpanKind } from '@opentelemetry/api';
import { SamplingDecision } from '@opentelemetry/sdk-trace';
import { FewSampler } from './few-requests.ts';

test('some traces may begin at once, then one in a while; reads begin none', () => {
  let now = 5;
  const sampler = new FewSampler({ atOnce: 2, everyMs: 1_000, clock: { elapsed: () => now } });
  const sample = (method: string) =>
    sampler.shouldSample(ROOT_CONTEXT, '', method, SpanKind.SERVER, { 'http.request.method': method }, []).decision ===
    SamplingDecision.RECORD_AND_SAMPLED;
  expect(['GET', 'POST', 'HEAD', 'PUT', 'POST'].map(sample)).toEqual([false, true, false, true, false]);
  now += 999;
  expect(sample('POST')).toBe(false);
  now += 2;
  expect([sample('POST'), sample('POST')]).toEqual([true, false]);
  now += 60_000;
  expect(['POST', 'POST', 'POST'].map(sample)).toEqual([true, true, false]);
});
