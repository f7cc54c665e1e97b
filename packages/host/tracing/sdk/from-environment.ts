import { DiagLogLevel, context, diag, trace, type DiagLogger, type Tracer } from '@opentelemetry/api';
import { defaultResource, resourceFromAttributes } from '@opentelemetry/resources';
import { startNodeSdk } from '@opentelemetry/sdk-node';
import { NoopSpanProcessor } from '@opentelemetry/sdk-trace';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Registry } from 'prom-client';
import { globalRegistry } from '../application.ts';
import type { TracingSettings } from '../settings.ts';
import { countLostSpans } from './lost-spans.ts';
import { summarizeProblems } from './summarize-problems.ts';

interface SdkOptions {
  service: string;
  /** Whether other services share these variables, so that they cannot set this service's name. */
  shared: boolean;
  settings: TracingSettings;
  clock: Clock;
  logger: Pick<Logger, 'warn'>;
  /** The registry for the metric of lost spans. */
  metrics: Registry | undefined;
}

/** How long the end of the process waits for a collector. */
const CLOSE_WITHIN_MS = 2_000;

/** The diagnostic loggers that this module has registered. A later service replaces them, but none of the application's. */
const ours = new WeakSet<object>();

/** Starts OpenTelemetry's SDK for traces, as its variables say. */
export function startSdk({ service, shared, settings, clock, logger, metrics }: SdkOptions): {
  tracer: Tracer;
  close(): Promise<void>;
} {
  const name = { 'service.name': service };
  // The SDK registers itself for the whole process. That is undone below, since the process may run several services, and an application.
  const { context: manager, metrics: meters, diag: diagnostics } = globalRegistry();
  const before = { context: manager, metrics: meters, diag: ours.has(diagnostics as object) ? undefined : diagnostics };
  Object.assign(globalRegistry(), { context: undefined, metrics: undefined, diag: undefined });
  const sdk = startWith(settings.variables, {
    ...(!settings.diagnoses && { logLevel: 'warn' }),
    baseResource: defaultResource().merge(resourceFromAttributes(name)),
    ...(shared && { resourceAttributes: name }),
    ...(!settings.exports && { spanProcessors: [new NoopSpanProcessor()] }),
    propagators: [],
    metricReaders: [],
    ...(metrics && countLostSpans(metrics)),
    logRecordProcessors: [],
  });
  const tracer = trace.getTracer('tradewind');
  trace.disable();
  context.disable();
  const warn = summarizeProblems(clock, (problem) => logger.warn(problem, 'traces may be lost'));
  if (!settings.diagnoses) diag.setLogger(logTo(warn), { logLevel: DiagLogLevel.WARN, suppressOverrideMessage: true });
  ours.add(globalRegistry().diag ?? {});
  Object.assign(globalRegistry(), before, { diag: before.diag ?? globalRegistry().diag });
  return {
    tracer,
    async close() {
      const closed = new AbortController();
      const sent = sdk.shutdown().catch(warn);
      await Promise.race([sent, clock.sleep(CLOSE_WITHIN_MS, closed.signal)]);
      closed.abort();
    },
  };
}

/** Starts the SDK with these variables instead of the process's own, and with its self-monitoring turned on. */
function startWith(
  variables: Record<string, string>,
  options: Parameters<typeof startNodeSdk>[0],
): ReturnType<typeof startNodeSdk> {
  /* eslint-disable no-restricted-properties -- the SDK reads no other place */
  const { env } = process;
  const others = Object.entries(env).filter(([name]) => !name.startsWith('OTEL_'));
  process.env = { ...Object.fromEntries(others), ...variables, OTEL_NODE_EXPERIMENTAL_SDK_METRICS: 'true' };
  try {
    return startNodeSdk(options);
  } finally {
    process.env = env;
  }
  /* eslint-enable no-restricted-properties */
}

function logTo(warn: (problem: unknown) => void): DiagLogger {
  const ignore = (): void => undefined;
  return { error: warn, warn, info: ignore, debug: ignore, verbose: ignore };
}
