import { requireDatabaseUrl } from '@tradewind/access/brokers.ts';
import type { Environment } from '@tradewind/access/local-config.ts';
import type { OneDatabase } from '@tradewind/access/one-database/open.ts';
import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { readConfig } from '@tradewind/chassis/config.ts';
import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import { startAll } from '@tradewind/chassis/lifecycle.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { manifestOf } from '@tradewind/declaration/manifest.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { createAdminHandler, createLogLevels } from '@tradewind/embedded/admin.ts';
import { closeAll } from '@tradewind/embedded/close-all.ts';
import { LOG_POLL_MS, ServiceComposer } from '@tradewind/embedded/compose-services.ts';
import { joinMetrics } from '@tradewind/embedded/metrics.ts';
import { toPendingWork } from '@tradewind/embedded/rest/pending-work.ts';
import { stirringWakeup, trackGroups } from '@tradewind/embedded/rest/signs-of-work.ts';
import { openTracers } from '@tradewind/embedded/tracers.ts';
import { admissionConfig, toGatewaySettings } from '@tradewind/gateway/config.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { withDeferredStarts } from '@tradewind/sagas/deferred/deferred-starts.ts';
import { retryUntilOpen, type StartupRetryWindow } from '@tradewind/service-runner/startup-retry.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { Registry } from 'prom-client';
import { z } from 'zod';
import type { Watch } from './watch.ts';

/** After waking the other processes, a start waits this long until they have renewed their leases and their roster entries. */
const PEERS_WAKE_WITHIN_MS = 750;

export interface ServicesOptions {
  system: System;
  env: Environment;
  database: OneDatabase;
  watch: Watch;
  tokens: TokenVerifier;
  logger: Logger;
  /** The metrics that belong to no service. */
  metrics: Registry;
  retryWindow: StartupRetryWindow;
  /** Lets the routes that start sagas prepare starts for an application's transaction: see `withDeferredStarts`. */
  deferralSecret?: string | undefined;
  /** Is given each finished span. */
  collect?: Parameters<typeof openTracers>[1]['collect'];
}

/** The services and the gateway of a process, from one start to their stop. */
export type Services = Awaited<ReturnType<typeof start>> & { stop(): Promise<void> };

/** The cleanup functions of everything that was opened, in the order of opening. */
type Closing = (() => Promise<void> | void)[];

/** Starts all services of a system, and its gateway, on one database. No port is opened. */
export async function startServices(options: ServicesOptions): Promise<Services> {
  const closing: Closing = [];
  const stop = () => {
    options.watch.lookFor(undefined);
    options.watch.stir();
    return closeAll(closing.splice(0).reverse());
  };
  try {
    return { ...(await start(options, closing)), stop };
  } catch (error) {
    await stop().catch(() => undefined);
    throw error;
  }
}

async function start(options: ServicesOptions, closing: Closing) {
  const { system, env, database, watch, tokens, logger, retryWindow, collect } = options;
  const { databases, personalKeys } = database.reach;
  const { clock, run } = watch;
  const sameRun = watch.pinRun();
  await database.session.announce('awake');
  const peersAwakeAt = clock.elapsed() + PEERS_WAKE_WITHIN_MS;
  const levels = createLogLevels(logger);
  closing.push(() => levels.close());
  const registries = new Map([...system.services, { name: 'gateway' }].map(({ name }) => [name, new Registry()]));
  const tracers = await openTracers(registries, { clock, logger, env, ...(collect && { collect }) });
  closing.push(() => tracers.close());
  const runtimeOf = (name: string): ServiceRuntime => ({
    clock,
    random,
    logger: levels.add(name, logger.child({ service: name })),
    metrics: registries.get(name) ?? new Registry(),
    tracer: tracers.of(name),
    holder: watch.holder,
  });
  for (const warning of system.warnings ?? []) logger.warn({ code: 'declaration-doubtful' }, warning);
  const { groups, evict, ...brokers } = await openBrokers(options, sameRun, closing);
  const settings = { ...env, PERSONAL_KEYS_URL: personalKeys };
  const isAlone = () => watch.isAlone;
  const composer = new ServiceComposer({ ...brokers, databases, env: settings, amongOthers: { retryWindow, isAlone } });
  closing.push(() => composer.close());
  // The services are opened in turn, since each migration takes a connection beside the pool.
  const services: Awaited<ReturnType<typeof composer.compose>>[] = [];
  for (const each of system.services)
    services.push(await composer.compose(withDeferredStarts(each, options.deferralSecret), runtimeOf(each.name)));
  const runtime = runtimeOf('gateway');
  const admission = toGatewaySettings(readConfig(z.object(admissionConfig), env));
  const ports = { http: composer.openHttp(runtime), tokens, wakeup: brokers.wakeup };
  const door = gateway(manifestOf(system), ports, runtime, admission);
  if (database.session.hasPeers) await clock.sleep(peersAwakeAt - clock.elapsed());
  const running = await startAll([...services.map(({ service }) => service), door], logger);
  closing.push(
    () => running.stop(),
    () => door.interruptWaits?.(),
  );
  const takeOver = async (holder: string) => {
    const stores = services.flatMap(({ store }) => store ?? []);
    const releases = stores.flatMap((store) => [
      store.releaseLease('log', holder),
      store.releaseLease('tasks', holder),
    ]);
    await Promise.all([evict(holder), ...releases]);
  };
  watch.lookFor({ condition: toPendingWork(system, databases), groups, takeOver });
  const served = [...services, { service: door, handler: door.handler, metrics: runtime.metrics }];
  return {
    run,
    gateway: door,
    services,
    brokers,
    admin: createAdminHandler(served, levels),
    readMetrics: joinMetrics(served, options.metrics),
  };
}

/**
 * Opens the log and the work queue. Each of their wakeups, and of the stores', ends a rest.
 * @param sameRun keeps consumers from skipping records by offsets of a log that has gone back.
 */
async function openBrokers(
  { database, watch, logger, retryWindow }: ServicesOptions,
  sameRun: Precondition,
  closing: Closing,
) {
  const wakeup = stirringWakeup(() => watch.stir());
  const url = requireDatabaseUrl(database.reach.databases, 'brokers');
  const options = { url, clock: watch.clock, random, wakeup, logger };
  const ofLog = { ...options, holder: watch.holder, pollMs: LOG_POLL_MS, preconditions: [sameRun] };
  const log = await retryUntilOpen('PostgreSQL', () => openPostgresLog(ofLog), retryWindow);
  closing.push(() => log.close());
  // Services that this process ran before may have been unable to leave their groups.
  await log.evict(watch.holder);
  const tasks = await retryUntilOpen('PostgreSQL', () => openPostgresTasks(options), retryWindow);
  closing.push(() => tasks.close());
  return { ...trackGroups(log), evict: log.evict, tasks, wakeup: shareWakeup(wakeup, database, watch, closing) };
}

/** Lets the hints of the services reach those who wait in other processes, over the process's session. */
function shareWakeup(local: Wakeup, { session }: OneDatabase, watch: Watch, closing: Closing): Wakeup {
  const channel = session.channel('hints', (message) => shared.receive(message));
  const peers = { self: watch.holder, present: () => watch.peers, send: (message: string) => channel.send([message]) };
  const shared: SharedWakeup = new SharedWakeup(local, watch.clock, peers);
  const reset = () => shared.reset();
  closing.push(() => channel.close(), session.on('lost', reset), watch.onPeersChanged(reset));
  return shared;
}
