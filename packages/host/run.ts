import { registerActivity } from '@tradewind/chassis/activity.ts';
import { configErrors, readConfig } from '@tradewind/chassis/config.ts';
import { bodyRulesOf } from '@tradewind/chassis/http/body-rules.ts';
import { verifyCallers, type CallerVerification } from '@tradewind/chassis/http/caller-proof.ts';
import { serveAdmin } from '@tradewind/chassis/http/express/admin.ts';
import { listen, type ListenOptions } from '@tradewind/chassis/http/express/listen.ts';
import { withFailoverGrace } from '@tradewind/chassis/http/failover-grace.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { withHealth, type Health } from '@tradewind/chassis/http/health.ts';
import { isLoopbackHost } from '@tradewind/chassis/http/loopback.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { LifecycleComponent } from '@tradewind/chassis/lifecycle.ts';
import { LogLevels } from '@tradewind/chassis/log-levels.ts';
import { Readiness } from '@tradewind/chassis/readiness.ts';
import { readServiceReport } from '@tradewind/chassis/service-report.ts';
import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import { timeForCalls } from '@tradewind/chassis/stop-budget.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger, type LogEntry } from '@tradewind/chassis/system/logger.ts';
import { collectProcessMetrics } from '@tradewind/chassis/system/process-metrics.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { runUntilSignal } from '@tradewind/chassis/system/run.ts';
import type { ReplaceProcess } from '@tradewind/core/parts/runtime/shared-process.ts';
import { noTracer } from '@tradewind/chassis/tracer.ts';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { SharedPort } from './active-passive/shared-port.ts';
import { standBy } from './active-passive/stand-by.ts';
import { listenHost, processConfig, type ProcessConfig } from './config.ts';
import { exitWithError } from './exit-with-error.ts';
import { withInjectedErrors } from './injected-errors.ts';
import { listener } from './listener.ts';
import { limitLoad, type LimitedHandler } from './load-limit.ts';
import { ServiceResources } from './resources.ts';
import { createRetryWindow, type StartupRetryWindow } from './startup-retry.ts';
import { traceLogLines } from './tracing/failures.ts';
import { exportLogLine } from './tracing/log-spans.ts';
import { openTracer, type TracerOptions } from './tracing/open-tracer.ts';

const READY_FOR_MS = 1_000;

/** A service; `handler` replaces the usual one, which follows from its routes. */
export type RunnableService = Service & { handler?: Handler };

type Schema = z.ZodObject<typeof processConfig>;

/** The definition from which `runService` runs a service as a process. */
export interface ServiceDefinition<Config extends Schema, M extends RunnableService> {
  name: string;
  /** The schema of the service's environment variables. */
  config: Config;
  /** Opens the adapters that the settings name, and creates the service. */
  open(config: z.infer<Config>, resources: ServiceResources, replaceProcess: ReplaceProcess): Promise<M>;
  /** Returns what comes before the service on its port: limits of bodies, a rewriting of targets, pages and middleware. */
  front?: (config: z.infer<Config>, service: M) => Partial<ListenOptions>;
}

/** Options that the program which starts a service can pass, apart from environment variables. */
export interface RunOptions extends Pick<TracerOptions, 'collect' | 'onlyFailures'> {
  /** Finds the user's file and line of an error, for the line that a failed start prints, and for traces. */
  locate?: (error: unknown) => string | undefined;
}

/**
 * Runs one service as this process, until SIGTERM or SIGINT, or until the parent process closes its channel. If the start
 * fails, one line on standard error says why: exit code 2 if a restart would not help, otherwise 1. A process that must be
 * replaced stops in order, and ends with 1 too, so that its supervisor starts another.
 */
export async function runService<Config extends Schema, M extends RunnableService>(
  definition: ServiceDefinition<Config, M>,
  env: Record<string, string | undefined>,
  { locate, ...options }: RunOptions = {},
): Promise<void> {
  try {
    const config = readConfig(definition.config, env);
    const settings = readConfig(z.object(processConfig), env);
    process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));
    let exporting = noTracer;
    const observe = options.collect
      ? traceLogLines({ collect: options.collect, clock, locate })
      : (entry: LogEntry) => exportLogLine(exporting, entry);
    const logger = systemLogger({ service: definition.name, level: settings.LOG_LEVEL, observe });
    const metrics = new Registry();
    collectProcessMetrics(metrics, settings.EVENT_LOOP_SAMPLE_MS);
    const { tracer, close: closeTracer } = await openTracer({
      service: definition.name,
      env,
      clock,
      logger,
      metrics,
      locate,
      ...options,
    });
    exporting = tracer;
    const runtime = { clock, random, logger, metrics, tracer };
    const { promise: stopRequested, resolve: requestStop } = Promise.withResolvers<void>();
    let whyReplaced: string | undefined;
    const replaceProcess = (reason: string) => {
      whyReplaced = reason;
      requestStop();
    };
    const components = createComponents({
      name: definition.name,
      settings,
      runtime,
      open: (resources) => definition.open(config, resources, replaceProcess),
      front: (service) => ({ bodies: bodyRulesOf(service.routes), ...definition.front?.(config, service) }),
    });
    await runUntilSignal(components, { logger, graceMs: settings.DRAIN_MS + settings.STOP_WITHIN_MS, stopRequested });
    await closeTracer();
    if (whyReplaced !== undefined) exitWithError(definition.name, new Error(whyReplaced));
  } catch (error) {
    exitWithError(definition.name, error, locate?.(error));
  }
  process.exit(0); // The exit is explicit, since a library may still hold a timer or a socket.
}

interface ComponentsOptions<M> {
  name: string;
  settings: ProcessConfig;
  runtime: ServiceRuntime;
  open(resources: ServiceResources): Promise<M>;
  /** Returns the limits, rewriting, pages and middleware that come before the service. */
  front(service: M): Partial<ListenOptions>;
}

/**
 * Creates the process's lifecycle components. The admin port answers from start to end. The HTTP port opens once the
 * service has started, and serves while it drains.
 */
function createComponents<M extends RunnableService>(options: ComponentsOptions<M>): LifecycleComponent[] {
  const { name, runtime, open, front } = options;
  const { PORT: port, PORT_HOLDER_FILE: file, ...settings } = options.settings;
  const host = listenHost(settings);
  const levels = new LogLevels(clock);
  levels.add(name, runtime.logger);
  const resources = new ServiceResources(name, runtime, openRetryWindow(settings, runtime));
  const proof = readCallerVerification(settings, runtime);
  const shared = file === undefined ? undefined : new SharedPort({ port, host, file, ...runtime });
  let state: 'starting' | 'standby' | 'up' | 'draining' = 'starting';
  registerActivity(runtime.metrics, () => state === 'up');
  const started = new AbortController();
  let service: M | undefined;
  let drainEndsAt = Infinity;
  let limited: LimitedHandler | undefined;
  const readiness = new Readiness(
    { unreadyReasons: () => (state === 'up' && service ? service.unreadyReasons() : Promise.resolve([state])) },
    clock,
  );
  const health: Health = {
    unreadyReasons: () => readiness.unreadyReasons(),
    untilStarted: (withinMs) => readiness.untilReady(withinMs, started.signal),
    readinessDetails: async (authorization) =>
      state === 'up'
        ? { ...(limited && { load: limited.load() }), ...(await service?.readinessDetails?.(authorization)) }
        : {},
  };
  const healthForCallers = withCachedReadiness(health, readiness, () => state === 'up');
  let handler: Handler = () => Promise.reject(new Error('the service has not started'));
  const http = listener(
    'http',
    async () => {
      if (shared) state = 'standby';
      const listening = await listen(withHealth(handler, healthForCallers), {
        host,
        port,
        clock,
        lightSignals: true,
        keepAliveTimeoutMs: settings.KEEP_ALIVE_TIMEOUT_MS,
        ...(service && front(service)),
        ...(shared && { bind: (server) => shared.take(server) }),
      });
      runtime.logger.info({ url: listening.url }, 'listening');
      state = 'up';
      started.abort();
      return listening;
    },
    {
      beforeClose(listening) {
        state = 'draining';
        drainEndsAt = clock.elapsed() + settings.DRAIN_MS;
        listening.drain();
        return clock.sleep(settings.DRAIN_MS);
      },
      onClose() {
        shared?.leave();
        service?.interruptWaits?.();
      },
    },
  );
  return [
    listener('admin', () =>
      serveAdmin(withFailoverGrace(health, clock), runtime.metrics, {
        host,
        port: settings.ADMIN_PORT,
        setting: 'ADMIN_PORT',
        clock,
        levels,
        reports: { [name]: async () => readServiceReport(runtime.metrics, await readiness.missing()) },
      }),
    ),
    {
      name: 'service',
      async start() {
        service = await open(resources);
        await service.start((what, step) => resources.retry(what, step));
        limited = service.handler
          ? undefined
          : limitLoad(verifyCallers(createServiceHandler(service, runtime), proof, runtime), clock);
        handler = withInjectedErrors(service.handler ?? limited?.handler ?? handler);
      },
      async stop() {
        await service?.finishCalls?.(timeForCalls(settings.STOP_WITHIN_MS, clock.elapsed() - drainEndsAt));
        await service?.stop().finally(() => resources.close());
      },
    },
    shared ? standBy(http, shared, (error) => exitWithError(name, error)) : http,
  ];
}

/**
 * Readiness is cached for callers: each probes up to four times a second, and most of a probe's cost would be the database
 * ping.
 */
function withCachedReadiness(health: Health, readiness: Readiness, isUp: () => boolean): Health {
  return { ...health, unreadyReasons: () => readiness.unreadyReasons({ readyForMs: isUp() ? READY_FOR_MS : 0 }) };
}

function openRetryWindow(
  { START_WITHIN_MS, ON_START_REFUSED }: Pick<ProcessConfig, 'START_WITHIN_MS' | 'ON_START_REFUSED'>,
  runtime: ServiceRuntime,
): StartupRetryWindow {
  return { ...createRetryWindow(START_WITHIN_MS, runtime), waitsOnRefusal: ON_START_REFUSED === 'wait' };
}

/** Builds the settings that decide whether the process trusts the identity in a request's `x-caller` header. */
function readCallerVerification(
  settings: Pick<ProcessConfig, 'HOST' | 'CALLERS_SECRET' | 'CALLERS_SECRET_ACCEPTED'>,
  { logger }: ServiceRuntime,
): CallerVerification {
  const { CALLERS_SECRET: secret, CALLERS_SECRET_ACCEPTED: accepted } = settings;
  if (secret === undefined && !isLoopbackHost(settings.HOST))
    throw configErrors.error(
      'config-invalid',
      `CALLERS_SECRET: is missing, so anybody who reaches ${settings.HOST} could act as an operator. Give all processes the same secret of 32 characters or more; the charts take it from the Secret callers`,
    );
  if (secret === undefined) logger.warn('CALLERS_SECRET is not set: services believe any program of this machine');
  return { secret, accepted };
}
