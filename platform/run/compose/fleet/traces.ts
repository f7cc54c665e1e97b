import { readTelemetryVariables } from '@tradewind/host/tracing/settings.ts';
import { pickVariables, type Environment } from '../../running-system/local-config.ts';

/** The variables of Node.js by which a process trusts the certificate of a collector. */
const TRUST = ['NODE_EXTRA_CA_CERTS', 'NODE_USE_SYSTEM_CA'];

/**
 * Returns the tracing variables for a service's process, which are normally passed on unchanged. With
 * `OTEL_TRACES_EXPORTER=otlp` but no collector, spans go to the console alone, and by default 5 % of the traces are
 * sampled, so that the console keeps up under load.
 */
export function tracingVariables(env: Environment): Record<string, string> {
  const given = { ...pickVariables(env, (name) => TRUST.includes(name)), ...readTelemetryVariables(env) };
  const describesCollector = Object.keys(given).some((name) => /^OTEL_EXPORTER_OTLP_(?!METRICS_|LOGS_)/.test(name));
  if (given['OTEL_TRACES_EXPORTER'] !== 'otlp' || describesCollector) return given;
  return {
    OTEL_TRACES_SAMPLER: 'parentbased_traceidratio',
    OTEL_TRACES_SAMPLER_ARG: '0.05',
    ...given,
    OTEL_TRACES_EXPORTER: 'none',
  };
}
