import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import { openServicesClient } from '@tradewind/balancer/undici/services-client.ts';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import { startAll, type LifecycleComponent } from '@tradewind/chassis/lifecycle.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import type { OrdersApiSettings } from '@tradewind/compose/fleet/environment.ts';
import { bundle } from '@tradewind/console/bundle.ts';
import { mountConsole } from '@tradewind/console/mount.ts';
import { TraceStore } from '@tradewind/console/traces/store.ts';
import { createCors } from '@tradewind/gateway/express/cors.ts';
import { mountDocs } from '@tradewind/gateway/express/docs.ts';
import { openPostgresNotifications } from '@tradewind/notifications/model/postgres/model.ts';
import { openPostgresReadModel } from '@tradewind/order-history/read-model/postgres/read-model.ts';
import type { OrdersSettings } from '@tradewind/orders/factory.ts';
import { openPostgresChargeStore } from '@tradewind/payments/provider/postgres/charge-store.ts';
import { createSimulatedProvider } from '@tradewind/payments/provider/simulated.ts';
import { Registry } from 'prom-client';
import { createLogLevels, openAdminPort } from './admin.ts';
import { type EmbeddedDatabaseName, embeddedDatabaseNames, openAdapters } from './adapters.ts';
import type { Announcement } from '@tradewind/access/connection-info.ts';
import { lockDataFolder, type DataFolderLock } from '@tradewind/access/data-folder.ts';
import { assertGatewayPortAvailable } from '@tradewind/access/gateway-port.ts';
import type { Platform } from '@tradewind/access/platform.ts';
import { readStatus } from '@tradewind/access/read-status.ts';
import { writeScrapeTargets } from '@tradewind/access/scrape-targets.ts';
import { serviceNames, type ServiceName } from '@tradewind/access/service-names.ts';
import { tokenIdentity } from '@tradewind/access/token-identity.ts';
import { mountMetrics, watchDatabases } from './metrics.ts';
import { supervisePostgres } from './postgres/supervise.ts';
import { createService, type ComposedService } from './services.ts';
import { statusSources } from './status.ts';
import { openTracers, type Tracers } from './tracers.ts';
import { toLedgerReport, createLedgerCheck } from '@tradewind/access/ledger-check.ts';
import { ledgerSystem } from '@tradewind/shop/ledger/system.ts';
import { recordVerdicts } from '@tradewind/access/ledger-metrics.ts';

export interface PlatformOptions {
  /** Port of the gateway; 0 picks a free one. */
  port: number;
  /** Data folder. One live platform at a time. */
  data: string;
  say(line: string): void;
  /** What goes into platform.log in the data folder. Default `warn`. */
  logLevel?: 'info' | 'warn' | 'error' | 'silent';
  /** Whose web pages may call the API from a browser. Default none. */
  corsOrigins?: string[];
  ordersApi?: OrdersApiSettings | undefined;
  /** Environment variables of OpenTelemetry. */
  telemetry?: Record<string, string>;
}

/** @throws FolderInUse, or an Error in one line for a user. */
export function startPlatform(options: PlatformOptions): Promise<Platform> {
  return startInDataFolder(options, (held) => startServices(options, held));
}

/** Holds the data folder for what `start` starts, and lets go of it when that fails. @throws as `startPlatform` */
export async function startInDataFolder(
  { data, port }: PlatformOptions,
  start: (held: DataFolderLock) => Promise<Platform>,
): Promise<Platform> {
  const held = lockDataFolder(data);
  try {
    await assertGatewayPortAvailable(port);
    return await start(held);
  } catch (error) {
    held.release();
    throw error;
  }
}

async function startServices(
  { port, say, logLevel = 'warn', corsOrigins = [], ordersApi, telemetry = {} }: PlatformOptions,
  held: DataFolderLock,
): Promise<Platform> {
  const logger = systemLogger({ level: logLevel, file: path.join(held.folder, 'platform.log') });
  const postgres = await supervisePostgres({ folder: path.join(held.folder, 'postgres'), say });
  const closing: (() => Promise<void> | void)[] = [() => held.release(), () => postgres.stop()];
  const stop = () => closeAll(closing.splice(0).reverse());
  try {
    await postgres.createDatabases(embeddedDatabaseNames.map(postgresDatabaseName));
    const url = (name: EmbeddedDatabaseName) => postgres.url(postgresDatabaseName(name));
    const world = { clock, random, logger };
    const traces = new TraceStore();
    const registries = new Map(serviceNames.map((name) => [name, new Registry()]));
    const tracers = await openTracers(registries, { ...world, env: telemetry, collect: (span) => traces.add(span) });
    closing.push(() => tracers.close());
    const brokers = new Registry();
    const watchOf = watchDatabases(registries, brokers);
    const reach = (name: EmbeddedDatabaseName) => ({ url: url(name), watch: watchOf(name) });
    const [adapters, history, notices, book, issuer, files] = await Promise.all([
      openAdapters(url, { ...world, tracerOf: tracers.of, watchOf }),
      openPostgresReadModel({ ...reach('order_history'), connections: 2 }),
      openPostgresNotifications({ ...reach('notifications'), connections: 1 }),
      openPostgresChargeStore(reach('provider')),
      openLocalIssuer({ folder: held.folder, ...tokenIdentity, clock }),
      bundle(),
    ]);
    const provider = createSimulatedProvider({ book, clock, random });
    const places = new Map<string, ListeningServer>();
    const levels = createLogLevels(logger);
    const callers = openCallers(places, tracers, registries, world).map((each) => ({
      ...each,
      logger: levels.add(each.name, logger.child({ service: each.name })),
    }));
    closing.push(async () => {
      provider.close();
      await Promise.all(callers.map(({ http }) => http.close()));
      await Promise.all([adapters.close(), history.close(), notices.close(), book.close()]);
    });
    const tokens = createJoseTokenVerifier({ keys: { jwks: issuer.jwks }, ...tokenIdentity, clock });
    const secret = randomBytes(32).toString('base64url');
    const settings = toOrdersSettings(ordersApi);
    const parts = { adapters, history, notifications: notices, provider, tokens, secret, settings, ...world };
    const served = callers.map(({ name, ...its }) => createService(name, { ...parts, ...its }));
    const status = () => readStatus(statusSources(adapters, history));
    const verdict = recordVerdicts(
      createLedgerCheck(ledgerSystem, (name) => url(name as EmbeddedDatabaseName), adapters),
      brokers,
    );
    const components = served.map((each) =>
      createPart(each, places, {
        port: each.service.name === 'gateway' ? port : 0,
        mounts:
          each.service.name === 'gateway'
            ? (app) => {
                mountMetrics(app, served, brokers);
                mountDocs(app);
                mountConsole(app, files, {
                  status,
                  ledger: async () => toLedgerReport(await verdict()),
                  token: () => issuer.issue({ operator: 'console' }),
                  traces,
                });
              }
            : undefined,
        middleware: each.service.name === 'gateway' ? createCors(corsOrigins) : [],
      }),
    );
    const admin = await openAdminPort(served, levels);
    closing.push(() => admin.stop());
    const running = await startAll(components, logger);
    closing.push(() => running.stop());
    const origin = places.get('gateway')?.url ?? '';
    announce(held, { gateway: origin, admin: { platform: admin.url } }, url);
    return {
      origin,
      folder: held.folder,
      token: (subject) => issuer.issue(subject),
      status,
      checkLedger: verdict,
      stop,
    };
  } catch (error) {
    await stop().catch(() => undefined);
    throw error;
  }
}

function toOrdersSettings(api: OrdersApiSettings | undefined): Partial<OrdersSettings> {
  return api ? { customerOrderIds: api.CUSTOMER_ORDER_IDS, orderLocation: api.ORDER_LOCATION } : {};
}

/** Tells Prometheus and the command line how to reach the platform. */
function announce(
  held: DataFolderLock,
  ports: Pick<Announcement, 'gateway' | 'admin'>,
  url: (name: EmbeddedDatabaseName) => string,
): void {
  writeScrapeTargets(held.folder, [{ targets: [new URL(ports.gateway).host], labels: {} }]);
  held.announce({
    topology: 'embedded',
    pid: process.pid,
    ...ports,
    databases: Object.fromEntries(embeddedDatabaseNames.map((name) => [name, url(name)])),
  });
}

/** What each service calls the others with, so that its calls are told as its own. */
function openCallers(
  places: Map<string, ListeningServer>,
  tracers: Tracers,
  registries: Map<ServiceName, Registry>,
  world: Pick<ServiceRuntime, 'clock' | 'random' | 'logger'>,
) {
  const endpointsOf = (service: string) => {
    const server = places.get(service);
    return server && [{ origin: server.url }];
  };
  return [...registries].map(([name, metrics]) => {
    const tracer = tracers.of(name);
    return { name, tracer, metrics, http: openServicesClient({ endpointsOf, ...world, tracer, metrics }) };
  });
}

/** Goes on past one that fails, since PostgreSQL and the folder must be let go of in any case; the first error comes out. */
export async function closeAll(closing: (() => Promise<void> | void)[]): Promise<void> {
  let failure: { error: unknown } | undefined;
  for (const close of closing) {
    try {
      await close();
    } catch (error) {
      failure ??= { error };
    }
  }
  if (failure) throw failure.error;
}

type ListenOptions = Pick<Parameters<typeof listen>[1], 'port' | 'mounts' | 'middleware'>;

/** A service and the port it is served on: requests come only once it has started. */
function createPart(
  { service, handler }: ComposedService,
  places: Map<string, ListeningServer>,
  options: ListenOptions,
): LifecycleComponent {
  return {
    name: service.name,
    async start() {
      await service.start();
      places.set(service.name, await listen(withHealth(handler, service), { ...options, clock }));
    },
    async stop() {
      await places.get(service.name)?.stop();
      await service.stop();
    },
  };
}

export function postgresDatabaseName(name: EmbeddedDatabaseName): string {
  return `tradewind_${name}`;
}
