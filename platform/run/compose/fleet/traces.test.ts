import { expect, test } from '@jest/globals';
import { tracingVariables } from './traces.ts';

const otlp = { OTEL_TRACES_EXPORTER: 'otlp' };

test.each<Record<string, string>>([
  {},
  { ...otlp, OTEL_EXPORTER_OTLP_ENDPOINT: 'http://collector.example:4318' },
  {
    ...otlp,
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'http://collector.example/t',
    OTEL_EXPORTER_OTLP_PROTOCOL: 'http/protobuf',
  },
  { ...otlp, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' },
  { ...otlp, OTEL_EXPORTER_OTLP_HEADERS: 'x-key=Secret', NODE_EXTRA_CA_CERTS: 'ca.pem' },
  { OTEL_TRACES_SAMPLER: 'always_on' },
  { OTEL_SDK_DISABLED: 'true' },
])('each process gets %j as it is', (env) => {
  expect(tracingVariables({ ...env, HOME: '/home/ada' })).toEqual(env);
});

test('an exporter without a collector gives the console a twentieth, or what a sampler chooses', () => {
  expect(tracingVariables({ ...otlp, OTEL_EXPORTER_OTLP_METRICS_ENDPOINT: 'http://collector.example' })).toMatchObject({
    OTEL_TRACES_EXPORTER: 'none',
    OTEL_TRACES_SAMPLER: 'parentbased_traceidratio',
    OTEL_TRACES_SAMPLER_ARG: '0.05',
  });
  expect(tracingVariables({ ...otlp, OTEL_TRACES_SAMPLER: 'always_on' })).toMatchObject({
    OTEL_TRACES_SAMPLER: 'always_on',
  });
});
