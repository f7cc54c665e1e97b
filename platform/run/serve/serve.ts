import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { readConfig } from '@tradewind/chassis/config.ts';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { withFailoverGrace } from '@tradewind/chassis/http/failover-grace.ts';
import { withHealth, type Health } from '@tradewind/chassis/http/health.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { logUncaught } from '@tradewind/chassis/system/log-uncaught.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { collectProcessMetrics } from '@tradewind/chassis/system/process-metrics.ts';
import { identificationOf } from '@tradewind/core/identify/identify.ts';
import type { ReplaceProcess } from '@tradewind/core/parts/runtime/shared-process.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { databaseWaitOf, identityConfig } from '@tradewind/gateway/config.ts';
import { frontOf, graceOf } from '@tradewind/gateway/express/front.ts';
import { createTokenVerifier } from '@tradewind/gateway/tokens/system/open.ts';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { throwFirstError } from '@tradewind/chassis/disposal.ts';
import { assertPortAvailable } from '../os/ports.ts';
import type { Environment } from '../running-system/local-config.ts';
import { namesProvider } from './check-variables.ts';
import { serveSchema, type ServeConfig } from './config.ts';
import { toPublicHealth } from './public-health.ts';
import { readSystemConfig, runSystem, type RunningSystem } from './run-system.ts';

/** The event loop is sampled seldom, since an idle process would spend most of its CPU on that. */
const EVENT_LOOP_SAMPLE_MS = 200;

export interface ServeOptions {
  /** Aborts at SIGTERM. */
  signal: AbortSignal;
  /** Called once, when the port is open. */
  onReady(origin: string): void;
  /** Called if the stop takes longer than the settings allow. */
  onOverdue(): void;
  /** Called if a call of a worker hangs. The caller then aborts `signal`, and ends the process. */
  replaceProcess: ReplaceProcess;
}

/** What the ports of the process serve at the moment. */
interface Process {
  state: 'starting' | 'up' | 'draining';
  running?: RunningSystem;
}

/**
 * Serves a system on the database of `DATABASE_URL` until `signal` aborts. The API's port opens only when the services run, so
 * that a proxy without health checks goes on to another process.
 * @throws CodedError, with one line for a user. A mistake in a setting is found before anything is changed.
 */
export async function serveSystem(system: System, env: Environment, options: ServeOptions): Promise<void> {
  const { signal, onReady, onOverdue, replaceProcess } = options;
  const config = readConfig(serveSchema, env);
  readSystemConfig(system, env);
  const console = config.CONSOLE === 'on' ? await (await import('./console.ts')).prepareConsole(system) : undefined;
  const logger = systemLogger({ level: config.LOG_LEVEL, observe: console?.observe });
  const tokens = openTokens(system, env, logger);
  const stopRequested = new Promise((resolve) =>
    signal.aborted ? resolve(true) : signal.addEventListener('abort', resolve),
  );
  let cancelLimit = (): void => undefined;
  void stopRequested.then(() => (cancelLimit = clock.after(config.DRAIN_MS + config.STOP_WITHIN_MS, onOverdue)));
  let drainEndsAt = Infinity;
  void stopRequested.then(() => (drainEndsAt = clock.elapsed() + config.DRAIN_MS));
  const cleanup = new AsyncDisposableStack();
  cleanup.defer(() => cancelLimit());
  cleanup.defer(logUncaught(logger));
  const metrics = new Registry();
  const own: Process = { state: 'starting' };
  const health = withFailoverGrace(healthOf(own), clock);
  try {
    const admin = await openAdminPort(own, health, config, metrics);
    cleanup.defer(() => admin?.stop());
    // The port may still belong to the process that this one is to replace. After the first start, it is this one's.
    const beforeFence = async () => (own.running ? undefined : assertPortAvailable(config.PORT, config.HOST));
    const running = await runSystem({
      system,
      env,
      tokens,
      logger,
      metrics,
      signal,
      collect: console?.collect,
      beforeFence,
      replaceProcess,
    });
    own.running = running;
    cleanup.defer(() => running.stop(clock.elapsed() - drainEndsAt));
    if (signal.aborted) return;
    const front = frontOf(
      running,
      config,
      console?.mountOn(running, () => server.url),
    );
    const options = {
      host: config.HOST,
      port: config.PORT,
      clock,
      ...graceOf(databaseWaitOf(config, env), config),
    };
    const server: ListeningServer = await listen(withHealth(running.handler, toPublicHealth(health)), {
      ...front,
      ...options,
    });
    cleanup.defer(() => drain(own, server, config));
    own.state = 'up';
    logger.info({ url: server.url, admin: admin?.url }, 'listening');
    onReady(server.url);
    await stopRequested;
    logger.info('stopping');
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    await cleanup.disposeAsync().catch(throwFirstError);
  }
}

/** Without any of the identity provider's variables, only the command line's tokens count, and the system's own login. */
function openTokens(system: System, env: Environment, logger: Logger): TokenVerifier | undefined {
  if (namesProvider(env))
    return createTokenVerifier(readConfig(z.object(identityConfig), env), { clock, logger }, system);
  if (!identificationOf(system.services))
    logger.warn('TOKENS_ISSUER is not set: only public routes, and tokens of `tradewind token`, are served');
  return undefined;
}

function healthOf(own: Process): Health {
  return {
    unreadyReasons: async () => (own.state === 'up' && own.running ? own.running.health.unreadyReasons() : [own.state]),
    readinessDetails: async (authorization) => (await own.running?.health.readinessDetails?.(authorization)) ?? {},
  };
}

async function openAdminPort(
  own: Process,
  health: Health,
  config: ServeConfig,
  metrics: Registry,
): Promise<ListeningServer | undefined> {
  if (config.ADMIN_PORT === undefined) return undefined;
  collectProcessMetrics(metrics, EVENT_LOOP_SAMPLE_MS);
  const handler: Handler = async (request) => {
    if (request.method !== 'GET' || request.path !== '/metrics')
      return own.running?.admin(request) ?? { status: 503, headers: {}, body: '' };
    const body = await (own.running?.current()?.readMetrics() ?? metrics.metrics());
    return { status: 200, headers: { 'content-type': Registry.PROMETHEUS_CONTENT_TYPE }, body };
  };
  return listen(withHealth(handler, health), {
    host: config.HOST,
    port: config.ADMIN_PORT,
    setting: 'ADMIN_PORT',
    clock,
  });
}

/** Serves for `DRAIN_MS` more while unready, then finishes the requests in flight. */
async function drain(own: Process, server: ListeningServer, { DRAIN_MS }: ServeConfig): Promise<void> {
  own.state = 'draining';
  server.drain();
  await clock.sleep(DRAIN_MS);
  own.running?.current()?.gateway.interruptWaits?.();
  await server.stop();
}
