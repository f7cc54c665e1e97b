import path from 'node:path';
import type { StartOptions } from '../embedded/measured-program.ts';

export const OFF = 'without tracing';
export type SideName = typeof OFF | '1 % traced' | 'every order traced' | 'automatic instrumentation';

/**
 * Returns the environment of each platform.
 * @param url of the collector
 */
export function programs(url: string): Record<SideName, StartOptions> {
  const exported = { OTEL_EXPORTER_OTLP_ENDPOINT: url };
  return {
    [OFF]: { env: { OTEL_SDK_DISABLED: 'true' } },
    '1 % traced': {
      env: { ...exported, OTEL_TRACES_SAMPLER: 'parentbased_traceidratio', OTEL_TRACES_SAMPLER_ARG: '0.01' },
    },
    'every order traced': { env: exported },
    'automatic instrumentation': {
      env: {
        ...exported,
        OTEL_METRICS_EXPORTER: 'none',
        OTEL_LOGS_EXPORTER: 'none',
        // Only these detectors run, since the others query the metadata servers of clouds.
        OTEL_NODE_RESOURCE_DETECTORS: 'env,host,os,process',
      },
      flags: ['--import', path.join(import.meta.dirname, 'automatic.js')],
    },
  };
}
