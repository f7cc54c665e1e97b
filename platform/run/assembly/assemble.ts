import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { readConfig } from '@tradewind/chassis/config.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { Semaphore } from '@tradewind/chassis/postgres/shared/semaphore.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { countCommits } from '@tradewind/core/commands/runtime/shared-commits/metrics.ts';
import type { ReplaceProcess } from '@tradewind/core/parts/runtime/shared-process.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { describePartners, partnersOf } from '@tradewind/core/systems/partners.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { admissionConfig, databaseWaitOf, toGatewaySettings } from '@tradewind/gateway/config.ts';
import { gateway, type GatewayPorts } from '@tradewind/gateway/service.ts';
import { openUpstreams } from '@tradewind/gateway/upstreams/system/open.ts';
import { buildProcess, isRefusalOfOne, type ProcessPorts } from '@tradewind/host/build-process.ts';
import { createDirectCalls, type ServiceCalls } from '@tradewind/host/calls.ts';
import { sharingConfig } from '@tradewind/host/config.ts';
import type { StorageOptions } from '@tradewind/host/open-storage.ts';
import { passFence } from '@tradewind/host/postgres/pass-fence.ts';
import type { TracerOptions } from '@tradewind/host/tracing/open-tracer.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { openStoppable } from '@tradewind/chassis/disposal.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import type { Environment } from '../running-system/local-config.ts';
import { createAdminHandler } from './admin.ts';
import type { AmongOthers } from './among-others.ts';
import { openBrokers } from './brokers.ts';
import { joinMetrics } from './metrics.ts';
import { openService, type AssembledService } from './open-service.ts';
import { createRuntimes } from './runtimes.ts';
import { readStartLimits, watchBacklog } from './start-limits.ts';
import { openWorkScans } from './work-scans.ts';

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
  /** How a process rests that has no others beside it. Default `serve`. */
  restsLike?: 'pods' | 'serve';
  /** Whether a debugger may pause such a process. */
  isDebugged?: boolean | undefined;
  /** Is called once if a call of a worker hangs. */
  replaceProcess?: ReplaceProcess | undefined;
  /** Opens the way by which services are called. Default: directly. */
  openCalls?: ((cleanup: AsyncDisposableStack) => ServiceCalls) | undefined;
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
  return openStoppable(async (cleanup) => {
    const { system, logger } = options;
    for (const warning of listWarnings(options)) logger.warn({ code: 'declaration-doubtful' }, warning);
    await upgrade(options);
    const { built, brokers, calls, levels } = await build(options, cleanup);
    const { services, gateway, wake, finishCalls } = built;
    await built.start(logger, ({ service, createHandler, runtime }) =>
      calls.expose(service, withHealth(createHandler(), service), runtime),
    );
    cleanup.defer(built.stop);

    await startRetention(options, services, { ...brokers, logger, wake }, cleanup);
    const served = [...services, { service: gateway, metrics: gateway.metrics }];
    return {
      gateway,
      services,
      brokers: { ...brokers, wakeup: built.hints },
      finishCalls,
      admin: createAdminHandler(served, levels, system),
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
    const { stop } = await openStoppable((cleanup) => build({ ...options, metrics: new Registry() }, cleanup, true));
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
async function build(options: AssemblyOptions, cleanup: AsyncDisposableStack, isRehearsal = false) {
  const { system, services = system.services, env, logger, metrics, amongOthers, collect } = options;
  const replicas = amongOthers?.replicas;
  const createGateway = prepareGateway(options, cleanup);
  const sharesCommits = readConfig(z.object(sharingConfig), env).SHARED_COMMITS === 'on';
  const ofRuntimes = { clock: systemClock, logger, env, holder: replicas?.holder, ...(collect && { collect }) };
  const runtimes = createRuntimes(ofRuntimes, cleanup);
  const calls = (options.openCalls ?? createDirectCalls)(cleanup);
  // On one database two services are opened at a time, since each may take a connection beside the pool.
  const inTurn = limitOpenings(replicas ? 2 : services.length);
  const built = await buildProcess({
    form: replicas
      ? { type: 'one-database', replicas }
      : { type: 'embedded', restsLike: options.restsLike ?? 'serve', isDebugged: options.isDebugged },
    services,
    clock: systemClock,
    replaceProcess: options.replaceProcess,
    cleanup,
    async openAdapters(ports) {
      const brokers = await openBrokers({ ...options, ...ports }, cleanup);
      const shared = { ...options, ...brokers, calls, isRehearsal };
      return {
        brokers,
        openService: (declared: DeclaredService, { clock, wakeup }: ProcessPorts) =>
          inTurn(async () =>
            openService(declared, await runtimes.open(declared.name, clock), { ...shared, wakeup }, cleanup),
          ),
        async openGateway({ clock, wakeup }: ProcessPorts) {
          const runtime = await runtimes.open('gateway', clock);
          return createGateway({ http: calls.openClient(runtime), wakeup, tasks: brokers.tasks }, runtime);
        },
        scansOf: (opened: AssembledService[]) => openWorkScans(opened, { ...brokers, amongOthers }, cleanup),
        observeCommits: (own?: AssembledService) => (sharesCommits ? countCommits(own?.metrics ?? metrics) : undefined),
        evictAllBut: brokers.log.evictAllBut,
      };
    },
  });
  return { built, brokers: built.adapters.brokers, calls, levels: runtimes.levels };
}

/** Reads the gateway's settings, before anything is opened. @returns the function that creates it */
function prepareGateway({ system, env, tokens }: AssemblyOptions, cleanup: AsyncDisposableStack) {
  const admission = readConfig(z.object(admissionConfig), env);
  const limits = { ...toGatewaySettings(admission), databaseWaitMs: databaseWaitOf(admission, env) };
  const starts = readStartLimits(system, env);
  return async (
    { tasks, ...ports }: Pick<GatewayPorts, 'http' | 'wakeup'> & { tasks: Tasks },
    runtime: ServiceRuntime,
  ) => {
    const upstreams = await openUpstreams(system, env, runtime);
    cleanup.defer(upstreams.close);
    const settings = { ...limits, starts: { ...starts, isBehind: watchBacklog(system, tasks, cleanup) } };
    return {
      ...gateway(manifestOf(system), { ...ports, tokens, upstreams }, runtime, settings),
      metrics: runtime.metrics,
    };
  };
}

/** Returns a function that runs so many openings at a time, and begins none after a failure that would meet all. */
function limitOpenings(atOnce: number) {
  const [turns, failed] = [new Semaphore(atOnce), new AbortController()];
  return <Opened>(open: () => Promise<Opened>) =>
    turns.run(async () => {
      failed.signal.throwIfAborted();
      return open().catch((error: unknown) => {
        if (!isRefusalOfOne(error)) failed.abort(error);
        throw error;
      });
    });
}

/** Starts the job of retention. Its timer must not rest, and what it writes ends a rest, so that the views read its notices. */
async function startRetention(
  { system, databases }: AssemblyOptions,
  services: AssembledService[],
  { log, logger, wake }: { log: Log; logger: Logger; wake: () => void },
  cleanup: AsyncDisposableStack,
): Promise<void> {
  if (!system.retention) return;
  const { startExpiry } = await import('@tradewind/upkeep/retention/schedule.ts');
  const removed = await import('../running-system/storage/removed.ts');
  const openRemoved = () => removed.openRemoved(system, () => ({ topology: 'embedded', databases }));
  const portsOf = ({ name }: DeclaredService) => ({ ...services.find(({ declared }) => declared.name === name), log });
  cleanup.defer(
    startExpiry({
      system,
      portsOf,
      openRemoved,
      runtime: { clock: systemClock, random: systemRandom, logger },
      onProgress: wake,
    }).stop,
  );
}

/** `start` names the missing services in the terminal, so only the processes of one database log them. */
function listWarnings({ system, amongOthers }: AssemblyOptions): string[] {
  return [...(system.warnings ?? []), ...(amongOthers ? describePartners(partnersOf(system)) : [])];
}
