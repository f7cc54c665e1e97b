import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { readConfig } from '@tradewind/chassis/config.ts';
import { watchConnections } from '@tradewind/chassis/connections.ts';
import type { BodyRules } from '@tradewind/chassis/http/body-rules.ts';
import type { Health } from '@tradewind/chassis/http/health.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Handler, RawResponse } from '@tradewind/chassis/http/raw.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { timeForCalls } from '@tradewind/chassis/stop-budget.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { upstreamSettings } from '@tradewind/core/programs/upstream.ts';
import { readSettings } from '@tradewind/core/services/runtime/create-service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { admissionConfig, databaseWaitOf } from '@tradewind/gateway/config.ts';
import type { PathPrefix } from '@tradewind/gateway/http/path-prefix.ts';
import { processConfig, readLogLayout, readPartitions } from '@tradewind/host/config.ts';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { readStartLimits } from '../assembly/start-limits.ts';
import { throwFirstError } from '@tradewind/chassis/disposal.ts';
import type { Environment } from '../running-system/local-config.ts';
import { answerAdminCalls } from '../running-system/one-database/admin-calls.ts';
import { readOneDatabaseConfig } from '../running-system/one-database/config.ts';
import { acceptDatabaseTokens } from '../running-system/one-database/issuer.ts';
import type { OneDatabase } from '../running-system/one-database/open.ts';
import { placeKeys } from './keys.ts';
import { openForServing } from './open-database.ts';
import { withRestartWaits } from './restart-waits.ts';
import { startServices, type Services, type ServicesOptions } from './start-services.ts';
import { Supervisor } from './supervisor.ts';
import { Watch } from './watch.ts';

export interface RunSystemOptions extends Pick<
  ServicesOptions,
  'collect' | 'deferralSecret' | 'adapters' | 'beforeFence' | 'replaceProcess'
> {
  system: System;
  /** The variables of the database, the gateway and the services. */
  env: Environment;
  /** Verifies the tokens of an identity provider. Those that the command line issues are accepted in any case. */
  tokens?: TokenVerifier | undefined;
  logger: Logger;
  /** The registry for the metrics that belong to no service. */
  metrics?: Registry;
  /** Ends the wait for a database that does not answer, or for the end of a pause. */
  signal?: AbortSignal;
}

/** A system that runs in this process, on one database. */
export interface RunningSystem {
  /** The gateway. While the services are stopped for a command, it answers 503. */
  handler: Handler;
  bodies: BodyRules;
  takesCookies: boolean;
  hasHomePage(): boolean;
  prefix: PathPrefix;
  /** Serves `/status` and `/log-levels`. */
  admin: Handler;
  health: Health;
  tokens: TokenVerifier;
  database: OneDatabase;
  /** The services with their ports, unless they are stopped. After a pause they are new ones. */
  current(): Services | undefined;
  /**
   * Lets the running calls of workers end within `STOP_WITHIN_MS`, and stops the services.
   * @param usedMs how much of that time the caller has used already
   */
  stop(usedMs?: number): Promise<void>;
}

const DETAILS = {
  starting: 'The services are starting.',
  paused: 'An operator has stopped the services for a moment.',
  moved: 'The system has moved to another address.',
  restored: 'The database was restored, and an operator has not yet checked it.',
  stopping: 'This process is stopping.',
};

/**
 * Reads and checks every variable that a system on one database needs, without I/O.
 * @throws CodedError `config-invalid`
 */
export function readSystemConfig(system: System, env: Environment) {
  const config = readOneDatabaseConfig(system, env);
  const { START_WITHIN_MS, STOP_WITHIN_MS } = processConfig;
  const own = readConfig(z.object({ ...admissionConfig, START_WITHIN_MS, STOP_WITHIN_MS }), env);
  const { START_WITHIN_MS: startWithinMs, STOP_WITHIN_MS: stopWithinMs } = own;
  const waits = { withinMs: databaseWaitOf(own, env), limit: own.WAITING };
  readConfig(z.object(upstreamSettings(system)), env);
  readPartitions(env);
  readLogLayout(env);
  readStartLimits(system, env);
  for (const each of system.services) readSettings(each, env);
  return { config, keys: placeKeys(system, env), startWithinMs, stopWithinMs, waits };
}

/**
 * Migrates the database, and starts all services and the gateway of a system. Any number of processes may do so at once. It
 * opens no port, installs no signal handler and ends no process.
 * @throws CodedError, with one line for a user, or an Error if `signal` aborts before the services have started
 */
export async function runSystem(options: RunSystemOptions): Promise<RunningSystem> {
  const { system, env, logger, metrics = new Registry(), signal = new AbortController().signal } = options;
  const { startWithinMs, stopWithinMs, waits, ...settings } = readSystemConfig(system, env);
  const openWindow = () => ({ clock, logger, signal, until: clock.elapsed() + startWithinMs });
  const opening = { ...settings, retryWindow: openWindow(), watch: watchConnections(metrics) };
  const database = await openForServing(system, opening);
  const watch = new Watch(database, logger);
  const tokens = acceptDatabaseTokens(database, options.system, options.tokens);
  const start = () => startServices({ ...options, metrics, database, watch, tokens, retryWindow: openWindow() });
  const supervisor = new Supervisor(watch, start, logger);
  const refuse = async (): Promise<RawResponse> => {
    const problem = new Problem('service-unavailable', DETAILS[supervisor.hold], { headers: { 'retry-after': '1' } });
    return mapErrorToProblem(problem).response;
  };
  const admin: Handler = (request) => supervisor.services?.admin(request) ?? refuse();
  answerAdminCalls(database, admin);
  let stopping: Promise<void> | undefined;
  const stopOnce = async (usedMs: number) => {
    await using cleanup = new AsyncDisposableStack();
    cleanup.defer(() => database.close());
    await supervisor.stop(timeForCalls(stopWithinMs, usedMs));
  };
  const stop = (usedMs = 0) => (stopping ??= stopOnce(usedMs).catch(throwFirstError));
  const { gateway: first } = await untilStarted(supervisor.start(), stop, signal);
  return {
    // The limits and the prefix depend on settings and routes alone, so those of the first start hold during a pause and after it.
    takesCookies: first.takesCookies,
    hasHomePage: first.hasHomePage,
    bodies: { ...first.bodies, onRefused: (...refused) => supervisor.services?.gateway.bodies.onRefused?.(...refused) },
    prefix: first.prefix,
    handler: withRestartWaits((request) => supervisor.services?.gateway.handler(request) ?? refuse(), {
      supervisor,
      watch,
      mayWait: first.mayWait,
      ...waits,
    }),
    admin,
    health: {
      unreadyReasons: async () => (supervisor.services ? findUnready(supervisor.services) : [supervisor.hold]),
      readinessDetails: async (authorization) =>
        (await supervisor.services?.gateway.readinessDetails?.(authorization)) ?? {},
    },
    tokens,
    database,
    current: () => supervisor.services,
    stop,
  };
}

async function untilStarted(started: Promise<Services>, stop: () => Promise<void>, signal: AbortSignal) {
  const giveUp = () => void stop().catch(() => undefined);
  signal.addEventListener('abort', giveUp);
  if (signal.aborted) giveUp();
  try {
    return await started;
  } catch (error) {
    await stop().catch(() => undefined);
    throw error;
  } finally {
    signal.removeEventListener('abort', giveUp);
  }
}

async function findUnready({ services }: Services): Promise<string[]> {
  const reasons = services.map(async ({ service }) =>
    (await service.unreadyReasons()).map((reason) => `${service.name}: ${reason}`),
  );
  return (await Promise.all(reasons)).flat();
}
