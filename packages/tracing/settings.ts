/** What OpenTelemetry's environment variables ask for. The SDK reads the rest of them itself. */
export interface TracingSettings {
  /** What the SDK is given to read. */
  variables: Record<string, string>;
  disabled: boolean;
  /** Spans are sent to a collector, or printed. Only if an exporter or its endpoint is set: the SDK alone would always send. */
  exports: boolean;
  /** A sampler is chosen. */
  samples: boolean;
  /** The sampler obeys the flag of a span's parent. */
  obeysParent: boolean;
  /** The SDK prints what it has to say itself. */
  diagnoses: boolean;
}

const DESTINATIONS = ['OTEL_TRACES_EXPORTER', 'OTEL_EXPORTER_OTLP_ENDPOINT', 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'];

/** The variables whose values are words of a fixed list. The specification wants those read in any case. */
const CHOICES = /^OTEL_(TRACES_EXPORTER|TRACES_SAMPLER|SDK_DISABLED|EXPORTER_OTLP_(TRACES_)?(PROTOCOL|COMPRESSION))$/;

/** The variables of OpenTelemetry that are set, as its SDK understands them. An empty one counts as absent. */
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
