import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { noTracer, type Tracer } from '@tradewind/chassis/tracer.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Registry } from 'prom-client';
import { globalRegistry } from './application.ts';
import type { Locate } from './describe-error.ts';
import { keepingFailed } from './failures.ts';
import type { FinishedSpan } from './finished-span.ts';
import { readTracingSettings } from './settings.ts';

export interface TracerOptions {
  service: string;
  /** The process's environment, from which OpenTelemetry's variables are read. */
  env: Record<string, string | undefined>;
  clock: Clock;
  logger: Pick<Logger, 'warn'>;
  /** The registry for the metric of spans that never reached a collector. */
  metrics?: Registry;
  /**
   * Receives each recorded span, for the console. Setting it also means that several services share the environment
   * variables. Unless those choose otherwise, only a few requests are recorded.
   */
  collect?: ((span: FinishedSpan) => void) | undefined;
  /** Whether `collect` gets only what fails, so that no SDK is loaded for its sake. */
  onlyFailures?: boolean;
  locate?: Locate | undefined;
}

export interface OpenTracer {
  tracer: Tracer;
  /** Flushes the spans that have not been sent yet. */
  close(): Promise<void>;
}

/** Opens the tracer of a service. It takes the application's SDK if there is one, and else loads one only if something is recorded. */
export async function openTracer(options: TracerOptions): Promise<OpenTracer> {
  const { service, clock, collect, locate } = options;
  const { tracer, close } = await openSampled(options.onlyFailures ? { ...options, collect: undefined } : options);
  if (!collect || readTracingSettings(options.env).disabled) return { tracer, close };
  const keepFailed = keepingFailed(service, { collect, clock, locate });
  return { tracer: Object.assign(tracer === noTracer ? { ...noTracer } : tracer, { keepFailed }), close };
}

async function openSampled({
  service,
  env,
  clock,
  logger,
  metrics,
  collect,
  locate,
}: TracerOptions): Promise<OpenTracer> {
  const settings = readTracingSettings(env);
  const hasOwnSdk = await canBorrow();
  if (settings.disabled || !(settings.exports || collect || hasOwnSdk))
    return { tracer: noTracer, close: () => Promise.resolve() };
  const { OpenTelemetryTracer, borrowTracer } = await import('./open-telemetry.ts');
  const startOurs = async () =>
    settings.exports || settings.samples
      ? (await import('./sdk/from-environment.ts')).startSdk({
          service,
          shared: collect !== undefined,
          settings,
          clock,
          logger,
          metrics,
        })
      : (await import('./sdk/few-requests.ts')).traceFewRequests(clock);
  const { tracer, close } = hasOwnSdk ? borrowTracer(service) : await startOurs();
  return {
    tracer: new OpenTelemetryTracer({ service, tracer, collect, locate, obeysParent: settings.obeysParent }),
    close,
  };
}

/** Whether the application has started an SDK. The package for production lacks what our adapter imports, and then leaves it alone. */
async function canBorrow(): Promise<boolean> {
  if (globalRegistry().trace === undefined) return false;
  return import('./open-telemetry.ts').then(Boolean, (error: unknown) => {
    if (asRecord(error).code === 'ERR_MODULE_NOT_FOUND') return false;
    throw error;
  });
}
