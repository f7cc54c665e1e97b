import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { readConfig } from '@tradewind/chassis/config.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { startAll } from '@tradewind/chassis/lifecycle.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { Semaphore } from '@tradewind/chassis/postgres/shared/semaphore.ts';
import type { Rest } from '@tradewind/chassis/rest.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { SagaDirectory } from '@tradewind/core/parts/runtime/saga-directory.ts';
import { SharedProcess } from '@tradewind/core/parts/runtime/shared-process.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { describePartners, partnersOf } from '@tradewind/core/systems/partners.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { admissionConfig, databaseWaitOf, toGatewaySettings } from '@tradewind/gateway/config.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { openUpstreams } from '@tradewind/gateway/upstreams/system/open.ts';
import type { StorageOptions } from '@tradewind/host/open-storage.ts';
import { passFence } from '@tradewind/host/postgres/pass-fence.ts';
import type { TracerOptions } from '@tradewind/host/tracing/open-tracer.ts';
import type { Log } from '@tradewind/log/port.ts';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { openStoppable, type Closing } from '../os/close-all.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import type { Environment } from '../running-system/local-config.ts';
import { createAdminHandler } from './admin.ts';
import type { AmongOthers } from './among-others.ts';
import { openBrokers } from './brokers.ts';
import { createDirectCalls, type ServiceCalls } from './calls.ts';
import { composeService, type ComposedService } from './compose-services.ts';
import { joinMetrics } from './metrics.ts';
import { createRuntimes } from './runtimes.ts';
import { readStartLimits, watchBacklog } from './start-limits.ts';
import { watchAssembly } from './watch-for-work.ts';

export interface AssemblyOptions extends Pick<TracerOptions, 'collect'> {
  system: System;
  /** The services to run, if the caller has added parts to those of the system. */
  services?: System['services'];
  /** Settings of the services and the gateway, and the variables of OpenTelemetry. */
  env: Environment;
  /** The connection string of each database of `embeddedDatabasesOf`. */
  databases: Record<string, string>;
  tokens: TokenVerifier;
  logger: Logger;
  /** The registry for the metrics that belong to no service. */
  metrics: Registry;
  /** Holds back the polls while there is no work. Without it, they never rest. */
  rest?: Rest | undefined;
  /** Opens the way by which services are called. Default: directly. */
  openCalls?: ((closing: Closing) => ServiceCalls) | undefined;
  /** The adapters that an application brings for some ports. */
  adapters?: StorageOptions['adapters'];
  /** Set if other processes run the same services on the same database. */
  amongOthers?: AmongOthers;
  /** Checks that the caller could serve, before an upgrade stops the processes of an earlier release. */
  beforeFence?: (() => Promise<void>) | undefined;
}

/** The services and the gateway of a process, from one start to their stop. */
export type Assembly = Awaited<ReturnType<typeof assemble>>;

/** Starts all services of a system, and its gateway, in this process. The caller decides how requests reach the gateway. */
export function assemble(options: AssemblyOptions) {
  return openStoppable(async (closing) => {
    const { system, logger, rest, amongOthers } = options;
    for (const warning of listWarnings(options)) logger.warn({ code: 'declaration-doubtful' }, warning);
    await upgrade(options);
    const { services, brokers, door, runtime, runtimes, stir } = await open(options, closing);
    await amongOthers?.untilAwake();
    const running = await startAll([services.map(({ component }) => component), door], logger);
    closing.push(running.stop, () => door.interruptWaits?.());
    if (rest) watchAssembly(rest, { services, brokers, amongOthers }, closing);
    closing.push(stir);

    await startRetention(options, services, { ...brokers, logger, stir }, closing);
    const served = [...services, { service: door, metrics: runtime.metrics }];
    return {
      gateway: { ...door, handler: stirOnWrites(door.handler, stir) },
      services,
      brokers,
      admin: createAdminHandler(served, runtimes.levels, system),
      readMetrics: joinMetrics(served, options.metrics),
    };
  });
}

/** Raises the fences of all databases together, if an earlier release may still write to them. */
async function upgrade(options: AssemblyOptions): Promise<void> {
  const { system, databases, logger, amongOthers, beforeFence } = options;
  // The brokers come first, since an earlier release can take no work without them.
  const names = ['brokers', ...system.services.flatMap((each) => accessOf(each).databases['DATABASE_URL'] ?? [])];
  const rehearse = async () => {
    const { stop } = await openStoppable((closing) => open({ ...options, metrics: new Registry() }, closing, true));
    await stop();
    await beforeFence?.();
  };
  const noRetry = { clock: systemClock, logger, until: 0, signal: new AbortController().signal };
  await passFence(
    names.map((name) => requireDatabaseUrl(databases, name)),
    rehearse,
    amongOthers?.retryWindow ?? noRetry,
  );
}

/** Opens the adapters, and creates the services and the gateway. It starts none of them. */
async function open(options: AssemblyOptions, closing: Closing, isRehearsal = false) {
  const { system, env, databases, tokens, logger, rest, amongOthers, collect, adapters } = options;
  const admission = readConfig(z.object(admissionConfig), env);
  const limits = {
    ...toGatewaySettings(admission),
    databaseWaitMs: databaseWaitOf(admission, env),
    starts: readStartLimits(system, env),
  };
  const clock = rest?.clock ?? systemClock;
  const stir = () => (amongOthers ?? rest)?.stir();
  const runtimes = createRuntimes(
    { clock, rest, logger, env, holder: amongOthers?.holder, ...(collect && { collect }) },
    closing,
  );
  const brokers = await openBrokers({ ...options, clock, stir }, closing);
  limits.starts.isBehind = watchBacklog(system, brokers.tasks);
  const calls = (options.openCalls ?? createDirectCalls)(closing);
  const ofProcess = { sagaDirectory: new SagaDirectory(), sharedProcess: new SharedProcess() };
  const shared = { ...brokers, ...ofProcess, calls, databases, env, amongOthers, adapters, isRehearsal };
  const compose = async (each: DeclaredService) =>
    composeService(each, await runtimes.open(each.name), shared, closing);
  const services = await composeAll(options, compose);

  const runtime = await runtimes.open('gateway');
  const upstreams = await openUpstreams(system, env, runtime);
  closing.push(upstreams.close);
  const ports = { http: calls.openClient(runtime), tokens, upstreams, wakeup: brokers.wakeup };
  const door = gateway(manifestOf(system), ports, runtime, limits);
  return { services, brokers, door, runtime, runtimes, stir };
}

/** Starts the job of retention. Its timer must not rest, and what it writes ends a rest, so that the views read its notices. */
async function startRetention(
  { system, databases }: AssemblyOptions,
  services: ComposedService[],
  { log, logger, stir }: { log: Log; logger: Logger; stir: () => void },
  closing: Closing,
): Promise<void> {
  if (!system.retention) return;
  const { startExpiry } = await import('@tradewind/upkeep/retention/schedule.ts');
  const removed = await import('../running-system/storage/removed.ts');
  const openRemoved = () => removed.openRemoved(system, () => ({ topology: 'embedded', databases }));
  const portsOf = ({ name }: DeclaredService) => ({ ...services.find(({ declared }) => declared.name === name), log });
  closing.push(
    startExpiry({
      system,
      portsOf,
      openRemoved,
      runtime: { clock: systemClock, random: systemRandom, logger },
      onProgress: stir,
    }).stop,
  );
}

/** `start` names the missing services in the terminal, so only the processes of one database log them. */
function listWarnings({ system, amongOthers }: AssemblyOptions): string[] {
  return [...(system.warnings ?? []), ...(amongOthers ? describePartners(partnersOf(system)) : [])];
}

async function composeAll(
  { system, services = system.services, amongOthers }: AssemblyOptions,
  compose: (declared: DeclaredService) => Promise<ComposedService>,
): Promise<ComposedService[]> {
  // On one database two services are opened at a time, since each may take a connection beside the pool.
  const turns = new Semaphore(amongOthers ? 2 : services.length);
  const failed = new AbortController();
  const opening = services.map((each) =>
    turns.run(async () => {
      failed.signal.throwIfAborted();
      return compose(each).catch((error: unknown) => (failed.abort(error), Promise.reject(error as Error)));
    }),
  );
  // Every opening must end before a failure is thrown. Otherwise a service could open after the cleanup has run.
  await Promise.allSettled(opening);
  return Promise.all(opening);
}

/** Lets each write end a rest, since only a poll finds a write that makes no event, such as the request for a redrive. */
function stirOnWrites(handler: Handler, stir: () => void): Handler {
  return (request) => {
    if (request.method !== 'GET' && request.method !== 'HEAD') stir();
    return handler(request);
  };
}
