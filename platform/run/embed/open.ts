import { configErrors } from '@tradewind/chassis/config.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger, withSafeErrors } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import type { SystemDeclaration } from '@tradewind/core/systems/system.ts';
import { processConfig } from '@tradewind/host/config.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { acceptDatabaseTokens } from '../running-system/one-database/issuer.ts';
import { runSystem, type RunSystemOptions } from '../serve/run-system.ts';
import { askAs, toCaller, trustingTokens } from './caller.ts';
import { createFetchHandler } from './fetch-handler.ts';
import { endApplication } from './end-application.ts';
import { createRouteFinder } from './find-route.ts';
import { createHandle } from './handle.ts';
import { toSystem } from './load.ts';
import { embedOnce } from './one-in-process.ts';
import { toAdapters } from './own-adapters.ts';
import { createRequestHandler } from './request-handler.ts';
import { createEnqueue } from './transaction.ts';
import type { Embedded, EmbedOptions } from './types.ts';

/** Without one of the guards, the system would use another database, or call the world through the declared adapters. */
const OPTIONS: KnownOptions<EmbedOptions> = {
  databaseUrl: 'guard',
  ports: 'guard',
  env: 'plain',
  logger: 'plain',
  again: 'plain',
  replaceProcess: 'plain',
};

/** Implements `embed`. */
export async function openEmbedded(
  declared: SystemDeclaration | string | URL,
  options: EmbedOptions,
): Promise<Embedded> {
  const { again, env: given = process.env } = options;
  if (again !== undefined && again !== 'replace' && again !== 'reuse')
    throw configErrors.error('config-invalid', "the option again is 'replace' or 'reuse'");
  const logger = options.logger ? withSafeErrors(options.logger) : openLogger(given['LOG_LEVEL']);
  for (const doubt of reviewOptions('embed', options, OPTIONS)) logger.warn({}, doubt);
  // Each handler has a prefix of its own.
  const env = { ...given, DATABASE_URL: options.databaseUrl ?? given['DATABASE_URL'], PATH_PREFIX: undefined };
  const system = await toSystem(declared);
  const adapters = toAdapters(system, options.ports);
  const open = () => start({ system, env, logger, adapters, replaceProcess: options.replaceProcess });
  return again
    ? embedOnce(JSON.stringify([system.name, env.DATABASE_URL, given['DATABASE_SCHEMA']]), again, open)
    : open();
}

async function start(
  options: Pick<RunSystemOptions, 'system' | 'env' | 'logger' | 'adapters' | 'replaceProcess'>,
): Promise<Embedded> {
  const { system, env, logger } = options;
  const replaceProcess = options.replaceProcess ?? (() => endApplication(() => embedded.stop(), env));
  const secret = random.id();
  const running = await runSystem({ ...options, tokens: trustingTokens, deferralSecret: secret, replaceProcess });
  const gate = createGate(running.handler);
  const ask = askAs(gate.handler);
  const commandLine = acceptDatabaseTokens(running.database, system);
  const findRoute = createRouteFinder(system.services);
  const context = { ask, findRoute, enqueue: createEnqueue(running.database), secret, clock, random };
  const forHandlers = { ask, commandLine, logger, declared: system, bodies: running.bodies };
  const embedded: Embedded = {
    as: (caller) => createHandle(context, toCaller(caller, system)),
    handler: (settings) => createRequestHandler(forHandlers, settings),
    fetchHandler: (settings) => createFetchHandler(forHandlers, settings),
    unreadyReasons: () => running.health.unreadyReasons(),
    metrics: async () => (await running.current()?.readMetrics()) ?? '',
    async stop() {
      running.current()?.gateway.interruptWaits?.();
      await gate.close();
      await running.stop();
    },
  };
  return embedded;
}

/** `LOG_LEVEL` is the application's variable too, so a value that is no level of ours counts as none. */
function openLogger(level: string | undefined) {
  return systemLogger({ level: level ? processConfig.LOG_LEVEL.catch('warn').parse(level) : 'warn' });
}

/** Wraps a handler so that it can be closed: later requests are refused, and those in flight are waited for. */
function createGate(handler: Handler): { handler: Handler; close(): Promise<unknown> } {
  const inFlight = new Set<Promise<unknown>>();
  let isClosed = false;
  return {
    async handler(request) {
      if (isClosed) return mapErrorToProblem(new Problem('service-unavailable', 'The system is stopped.')).response;
      const answer = handler(request);
      inFlight.add(answer);
      return answer.finally(() => inFlight.delete(answer));
    },
    close() {
      isClosed = true;
      return Promise.all(inFlight);
    },
  };
}
