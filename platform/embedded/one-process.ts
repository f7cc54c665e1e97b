import path from 'node:path';
import { requireDatabaseUrl } from '@tradewind/access/brokers.ts';
import { openConsoleSecret } from '@tradewind/access/console-secret.ts';
import { ACKNOWLEDGEMENTS_FILE } from '@tradewind/access/data-folder.ts';
import { createLedgerChecks, toLedgerReport } from '@tradewind/access/ledger-check.ts';
import { recordVerdicts } from '@tradewind/access/ledger-metrics.ts';
import type { Environment } from '@tradewind/access/local-config.ts';
import { localKeysUrl, withKeyStore } from '@tradewind/access/personal-keys.ts';
import type { RunningServices } from '@tradewind/access/platform.ts';
import { readStatus } from '@tradewind/access/read-status.ts';
import { writeScrapeTargets } from '@tradewind/access/scrape-targets.ts';
import { operatorName } from '@tradewind/host/operator-name.ts';
import { tokenIdentity } from '@tradewind/access/token-identity.ts';
import { noteImport } from '@tradewind/access/user-modules.ts';
import { readConfig } from '@tradewind/chassis/config.ts';
import { watchConnections } from '@tradewind/chassis/connections.ts';
import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import { listen, type ListeningServer, type ListenOptions } from '@tradewind/chassis/http/express/listen.ts';
import { bodyRulesOf } from '@tradewind/chassis/http/body-rules.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import { startAll, type LifecycleComponent } from '@tradewind/chassis/lifecycle.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { Rest } from '@tradewind/chassis/rest.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { logUncaught } from '@tradewind/chassis/system/log-uncaught.ts';
import { systemLogger, type LoggerOptions } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { bundle } from '@tradewind/console/bundle.ts';
import { mountConsole } from '@tradewind/console/mount.ts';
import { TraceStore } from '@tradewind/console/traces/store.ts';
import { manifestOf } from '@tradewind/declaration/manifest.ts';
import { outlineOf } from '@tradewind/declaration/outline.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { admissionConfig, toGatewaySettings } from '@tradewind/gateway/config.ts';
import { mountConsoleRedirect } from '@tradewind/gateway/express/console.ts';
import { createCors } from '@tradewind/gateway/express/cors.ts';
import { mountDocs } from '@tradewind/gateway/express/docs.ts';
import { gateway } from '@tradewind/gateway/service.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { readLogLayout } from '@tradewind/service-runner/config.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { createLogLevels, openAdminPort } from './admin.ts';
import { closeAll } from './close-all.ts';
import { LOG_POLL_MS, ServiceComposer, type ComposedService } from './compose-services.ts';
import { createFaultLines } from './fault-lines.ts';
import { mountMetrics } from './metrics.ts';
import { toPendingWorkByDatabase } from './rest/pending-work.ts';
import { watchForWork } from './rest/rest-watch.ts';
import { stirOnWrites, stirringWakeup, trackGroups } from './rest/signs-of-work.ts';
import { storageSources } from './status.ts';
import { openTracers } from './tracers.ts';

/** Size limit of platform.log, and of platform.log.1, which holds the earlier lines. */
const MAX_LOG_BYTES = 50_000_000;

export interface OneProcessOptions {
  system: System;
  /** Port of the gateway; 0 picks a free one. */
  port: number;
  /** The admin port. Default: a free one. */
  adminPort?: number;
  /** The folder for the issuer's key and platform.log. */
  folder: string;
  /** The connection string of each database of `embeddedDatabasesOf`. */
  databases: Record<string, string>;
  /** The level of the log file in the data folder. Default `warn`. */
  logLevel?: 'info' | 'warn' | 'error' | 'silent';
  /** Settings of the services and the gateway, and the variables of OpenTelemetry. Default: none. */
  env?: Environment;
  /** Called with a line for each error of the user's code, parked record and failed compensation. */
  sayFault?: ((line: string) => void) | undefined;
}

/** The cleanup functions of everything that was opened, in the order of opening. */
type Closing = (() => Promise<void> | void)[];

/** Starts all services of a system, and its gateway, in this process. */
export async function startInOneProcess(options: OneProcessOptions): Promise<RunningServices> {
  const closing: Closing = [];
  let { sayFault } = options;
  const observe = sayFault && createFaultLines((line) => sayFault?.(line), clock);
  const stop = () => {
    sayFault = undefined; // Errors from work that the stop interrupts are not reported as faults.
    return closeAll(closing.splice(0).reverse());
  };
  try {
    return { ...(await start(options, closing, observe)), stop };
  } catch (error) {
    await stop().catch(() => undefined);
    throw error;
  }
}

/** Opens the log file and the tracers, and makes the clock. `runtimeOf` gives a service its share of them. */
async function openRuntimes(
  { system, folder, logLevel = 'warn', env = {} }: OneProcessOptions,
  closing: Closing,
  observe: LoggerOptions['observe'],
) {
  const file = path.join(folder, 'platform.log');
  const logger = systemLogger({ level: logLevel, file, maxFileBytes: MAX_LOG_BYTES, observe });
  closing.push(logUncaught(logger));
  for (const warning of system.warnings ?? []) logger.warn({ code: 'declaration-doubtful' }, warning);
  const levels = createLogLevels(logger);
  const traces = new TraceStore();
  const registries = new Map([...system.services, { name: 'gateway' }].map(({ name }) => [name, new Registry()]));
  const tracers = await openTracers(registries, { clock, logger, env, collect: (span) => traces.add(span) });
  closing.push(() => tracers.close());
  // With copies, leases stay valid without work, as the metrics of releases show them.
  const rest = readLogLayout(env) === 'stores' ? new Rest(clock) : undefined;
  const runtimeOf = (name: string): ServiceRuntime => ({
    clock: rest?.clock ?? clock,
    random,
    logger: levels.add(name, logger.child({ service: name })),
    metrics: registries.get(name) ?? new Registry(),
    tracer: tracers.of(name),
  });
  return { logger, levels, traces, rest, runtimeOf };
}

async function start(
  options: OneProcessOptions,
  closing: Closing,
  observe: LoggerOptions['observe'],
): Promise<Omit<RunningServices, 'stop'>> {
  const { system, port, adminPort, folder, databases, env = {} } = options;
  const manifest = manifestOf(system);
  const admission = readConfig(z.object(admissionConfig), env);
  const personalKeys = localKeysUrl(folder, env);
  const url = (name: string) => requireDatabaseUrl(withKeyStore({ databases, personalKeys }), name);
  const { logger, levels, traces, rest, runtimeOf } = await openRuntimes(options, closing, observe);
  const { groups, ...brokers } = await openSharedBrokers(url('brokers'), { logger, rest }, closing);
  const composer = new ServiceComposer({ ...brokers, databases, env: { ...env, PERSONAL_KEYS_URL: personalKeys } });
  closing.push(() => composer.close());
  const [services, issuer, files] = await allEnded([
    allEnded(system.services.map((each) => composer.compose(each, runtimeOf(each.name)))),
    openLocalIssuer({ folder, ...tokenIdentity, clock }),
    bundle(system.console, noteImport),
  ]);
  const runtime = runtimeOf('gateway');
  const tokens = createJoseTokenVerifier({ keys: { jwks: issuer.jwks }, ...tokenIdentity, declared: system, clock });
  const door = gateway(
    manifest,
    { http: composer.openHttp(runtime), tokens, wakeup: brokers.wakeup },
    runtime,
    toGatewaySettings(admission),
  );
  const front = { service: door, handler: stirOnWrites(door.handler, () => rest?.stir()), metrics: runtime.metrics };
  const origin = () => composer.origins.get('gateway') ?? '';
  const token = (actor?: string) => issuer.issue({ operator: 'console', actor });
  const status = () =>
    readStatus(system, {
      ...brokers,
      ...storageSources(services),
      gateway: async () => ({ origin: origin(), token: await token() }),
    });
  const { check } = createLedgerChecks(system, url, brokers, {
    acknowledgementsFile: path.join(folder, ACKNOWLEDGEMENTS_FILE),
  });
  const checkLedger = recordVerdicts(check, brokers.metrics);
  const ledger = async () => toLedgerReport(await checkLedger());
  const admin = await openAdminPort([...services, front], levels, adminPort);
  closing.push(() => admin.stop());
  const consoleSecret = openConsoleSecret(folder, env);
  const sources = {
    system: outlineOf(system, manifest),
    brokers: () => Promise.resolve(brokers),
    status,
    ledger,
    token,
    operator: operatorName(process.env),
    traces,
  };
  const components = [
    ...services.map((each) =>
      composer.callsDirectly
        ? each.service
        : toComponent(each, composer.origins, { port: 0, bodies: bodyRulesOf(each.service.routes) }),
    ),
    toComponent(front, composer.origins, {
      port,
      keepAliveTimeoutMs: admission.KEEP_ALIVE_TIMEOUT_MS,
      bodies: door.bodies,
      rewrite: door.prefix.strip,
      mounts(app) {
        mountMetrics(app, [...services, front], brokers.metrics);
        mountDocs(app, door.prefix);
        mountConsoleRedirect(app, door.prefix);
        mountConsole(app, files, sources, consoleSecret);
      },
      middleware: createCors(admission.CORS_ORIGINS ?? []),
    }),
  ];
  const running = await startAll(components, logger);
  closing.push(() => running.stop());
  const conditions = toPendingWorkByDatabase(system, databases, '$1');
  if (rest) closing.push(watchForWork(rest, { conditions, log: brokers.log, groups }).stop);
  writeScrapeTargets(system, folder, [{ targets: [new URL(origin()).host], labels: {} }]);
  return {
    origin: origin(),
    admin: { platform: admin.url },
    personalKeys,
    consoleSecret,
    token: (subject) => issuer.issue(subject),
    status,
    checkLedger,
  };
}

/** Opens the log and the work queue, which all services share. Their `metrics` belong to no service. */
async function openSharedBrokers(
  url: string,
  { logger, rest }: { logger: Logger; rest: Rest | undefined },
  closing: Closing,
) {
  const metrics = new Registry();
  const wakeup = stirringWakeup(() => rest?.stir());
  const options = { url, watch: watchConnections(metrics), clock: rest?.clock ?? clock, random, wakeup, logger };
  const log = await openPostgresLog({ ...options, pollMs: LOG_POLL_MS });
  closing.push(() => log.close());
  // All consumers of the queues are in this process: no NOTIFY is needed to wake them.
  const tasks = await openPostgresTasks({ ...options, notify: false });
  closing.push(() => tasks.close());
  return { ...trackGroups(log), tasks, wakeup: new SharedWakeup(wakeup, clock), metrics };
}

/**
 * Works like `Promise.all`, but rejects only when all have settled, so that nothing is opened after the rest was
 * closed.
 */
async function allEnded<T extends Promise<unknown>[] | []>(promises: T) {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}

/** Wraps a service and its HTTP port as one component. The port opens only once the service has started. */
function toComponent(
  { service, handler }: ComposedService,
  origins: Map<string, string>,
  options: Omit<ListenOptions, 'clock'>,
): LifecycleComponent {
  let server: ListeningServer | undefined;
  return {
    name: service.name,
    async start() {
      await service.start();
      server = await listen(withHealth(handler, service), { ...options, clock, lightSignals: true });
      origins.set(service.name, server.url);
    },
    async stop() {
      service.interruptWaits?.();
      await server?.stop();
      await service.stop();
    },
  };
}
