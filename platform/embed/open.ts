import { fileURLToPath } from 'node:url';
import { acceptDatabaseTokens } from '@tradewind/access/one-database/issuer.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { loadSystem } from '@tradewind/declaration/system/load.ts';
import { processConfig } from '@tradewind/service-runner/config.ts';
import { runSystem } from '@tradewind/serve/run-system.ts';
import { askAs, toCaller, trustingTokens } from './caller.ts';
import { createRouteFinder } from './find-route.ts';
import { createHandle } from './handle.ts';
import { createRequestHandler } from './request-handler.ts';
import { createEnqueue } from './transaction.ts';
import type { Embedded, EmbedOptions } from './types.ts';

/** Implements `embed`. */
export async function openEmbedded(file: string | URL, options: EmbedOptions): Promise<Embedded> {
  const given = options.env ?? process.env;
  // Each handler has a prefix of its own.
  const env = { ...given, DATABASE_URL: options.databaseUrl ?? given['DATABASE_URL'], PATH_PREFIX: undefined };
  const logger = options.logger ?? openLogger(given['LOG_LEVEL']);
  const system = await loadSystem(typeof file === 'string' && !file.startsWith('file:') ? file : fileURLToPath(file));
  const secret = random.id();
  const running = await runSystem({ system, env, logger, tokens: trustingTokens, deferralSecret: secret });
  const gate = createGate(running.handler);
  const ask = askAs(gate.handler);
  const commandLine = acceptDatabaseTokens(running.database, system);
  const findRoute = createRouteFinder(system.services);
  const context = { ask, findRoute, enqueue: createEnqueue(running.database), secret, clock, random };
  return {
    as: (caller) => createHandle(context, toCaller(caller, system)),
    handler: (settings) =>
      createRequestHandler({ ask, commandLine, logger, declared: system, bodies: running.bodies }, settings),
    unreadyReasons: () => running.health.unreadyReasons(),
    metrics: async () => (await running.current()?.readMetrics()) ?? '',
    async stop() {
      running.current()?.gateway.interruptWaits?.();
      await gate.close();
      await running.stop();
    },
  };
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
