/** The tracing settings derived from OpenTelemetry's environment variables. The SDK reads the rest of them itself. */
export interface TracingSettings {
  /** The variables that are passed to the SDK. */
  variables: Record<string, string>;
  disabled: boolean;
  /**
   * Whether spans are sent to a collector or printed. That needs an exporter or an endpoint to be set; the SDK alone
   * would always send.
   */
  exports: boolean;
  /** Whether the variables choose a sampler. */
  samples: boolean;
  /** Whether the sampler follows a parent's sampled flag. */
  obeysParent: boolean;
  /** Whether the SDK prints its own diagnostics. */
  diagnoses: boolean;
}

const DESTINATIONS = ['OTEL_TRACES_EXPORTER', 'OTEL_EXPORTER_OTLP_ENDPOINT', 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'];

/** Matches the variables whose values come from a fixed list. The specification wants those read case-insensitively. */
const CHOICES = /^OTEL_(TRACES_EXPORTER|TRACES_SAMPLER|SDK_DISABLED|EXPORTER_OTLP_(TRACES_)?(PROTOCOL|COMPRESSION))$/;

/** Returns the variables of OpenTelemetry that are set, as its SDK understands them. An empty one counts as absent. */
export function readTelemetryVariables(env: Record<string, string | undefined>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, given = '']) => {
      const value = CHOICES.test(name) ? given.toLowerCase().replaceAll(/\s/g, '') : given.trim();
      return name.startsWith('OTEL_') && value !== '' ? [[name, value]] : [];
    }),
  );
}

export function readTracingSettings(env: Record<string, string | undefined>): TracingSettings {
  const variables = readTelemetryVariables(env);
  const value = (name: string): string => variables[name] ?? '';
  const exporters = value('OTEL_TRACES_EXPORTER').split(',');
  const sampler = value('OTEL_TRACES_SAMPLER');
  return {
    variables,
    disabled: value('OTEL_SDK_DISABLED') === 'true',
    exports: DESTINATIONS.some((name) => value(name) !== '') && !exporters.includes('none'),
    samples: sampler !== '',
    diagnoses: value('OTEL_LOG_LEVEL') !== '',
    obeysParent: !['always_on', 'always_off', 'traceidratio'].includes(sampler),
  };
}
