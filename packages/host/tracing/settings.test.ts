import { expect, test } from '@jest/globals';
import { readTracingSettings } from './settings.ts';

test.each([
  ['nothing', {}, false],
  ['an empty variable', { OTEL_TRACES_EXPORTER: '' }, false],
  ['another signal only', { OTEL_METRICS_EXPORTER: 'otlp', OTEL_EXPORTER_OTLP_METRICS_ENDPOINT: 'http://c' }, false],
  ['an exporter', { OTEL_TRACES_EXPORTER: 'console' }, true],
  ['a collector', { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://collector:4318' }, true],
  ['a collector of traces', { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'http://collector:4318/v1/traces' }, true],
  [
    'a collector, and no exporter in a list',
    { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://c', OTEL_TRACES_EXPORTER: 'otlp, None' },
    false,
  ],
  ['a collector, and no exporter', { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://c', OTEL_TRACES_EXPORTER: 'none' }, false],
])('with %s in the environment, traces are exported: %s', (_, env: Record<string, string>, exports) => {
  expect(readTracingSettings(env)).toMatchObject({ exports, disabled: false });
});

test.each([
  [undefined, true],
  ['parentbased_traceidratio', true],
  ['parentbased_always_off', true],
  ['always_on', false],
  ['ALWAYS_ON', false],
  ['traceidratio', false],
])('the sampler %s obeys the flag of a parent: %s', (sampler, obeysParent) => {
  expect(readTracingSettings({ OTEL_TRACES_SAMPLER: sampler })).toMatchObject({
    obeysParent,
    samples: sampler !== undefined,
  });
});

test('the SDK can be disabled, in any case', () => {
  expect(readTracingSettings({ OTEL_SDK_DISABLED: 'TRUE' }).disabled).toBe(true);
  expect(readTracingSettings({ OTEL_SDK_DISABLED: '1' }).disabled).toBe(false);
});
