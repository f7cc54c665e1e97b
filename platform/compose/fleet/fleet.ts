import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { serveAdmin } from '@tradewind/chassis/http/express/admin.ts';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { openLocalIssuer, type TokenSubject } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { bundle } from '@tradewind/console/bundle.ts';
import { mountConsole } from '@tradewind/console/mount.ts';
import type { PlatformStatus } from '@tradewind/console/status.ts';
import { TraceStore } from '@tradewind/console/traces/store.ts';
import { openBrokers } from '@tradewind/access/brokers.ts';
import type { Platform } from '@tradewind/access/platform.ts';
import type { ConnectionInfo } from '@tradewind/access/connection-info.ts';
import { tokenIdentity } from '@tradewind/access/token-identity.ts';
import { openLedger } from '@tradewind/access/ledger.ts';
import { ledgerSystem } from '@tradewind/shop/ledger/system.ts';
import { writeScrapeTargets } from '@tradewind/access/scrape-targets.ts';
import { toLedgerReport } from '@tradewind/access/ledger-check.ts';
import { recordVerdicts } from '@tradewind/access/ledger-metrics.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { serviceNames, type ServiceName } from '@tradewind/access/service-names.ts';
import { Registry } from 'prom-client';
import { ServiceProcess } from './service-process.ts';
import { readReplicas } from './replicas.ts';
import { serviceEnvironment, type OrdersApiSettings, type ServerConnections } from './environment.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { fetchOrderCounts, openStatusReader } from './status-reader.ts';

const READY_WITHIN_MS = 90_000;
const ANSWER_MS = 50;

export interface FleetOptions {
  servers: ServerConnections;
  /** How this process, the console and the ledger connect to the servers. */
  reach: ConnectionInfo;
  /** Keys, logs and the issuer's key pair go here. */
  folder: string;
  /** Port of the gateway; 0 picks a free one. */
  port: number;
  /** Number of processes of a service; default 1. Of several gateways one serves, and the others stand by for its port. */
  replicas?: Partial<Record<ServiceName, number>>;
  logLevel?: string;
  /** Whose web pages may call the API from a browser. Default none. */
  corsOrigins?: string[];
  ordersApi?: OrdersApiSettings | undefined;
  /** Environment variables of OpenTelemetry. Where they ask for traces and name no collector, the console is it. */
  telemetry?: Record<string, string>;
  say(line: string): void;
}

/** All services, each in a process of its own. */
export interface Fleet {
  /** Of the gateway. */
  origin: string;
  services: ServiceProcess[];
  /** Origin of each one's admin port. */
  admin: Record<string, string>;
  token(subject: TokenSubject): Promise<string>;
  status(): Promise<PlatformStatus>;
  replicas: NonNullable<Platform['replicas']>;
  /** @param acknowledged ids of orders that the API has accepted: each must exist. */
  checkLedger(acknowledged?: () => Iterable<string>): Promise<CheckResult>;
  /** Services first, in the reverse of the order in which they started. */
  stop(): Promise<void>;
}

/** @throws Error in one line for a user when a service does not start. */
export async function startFleet(options: FleetOptions): Promise<Fleet> {
  const { folder, reach } = options;
  const closing: (() => Promise<void>)[] = [];
  const stop = async (): Promise<void> => {
    for (const close of closing.splice(0).reverse()) await close();
  };
  try {
    const issuer = await openLocalIssuer({ folder, ...tokenIdentity, clock });
    const ledger = await openLedger(ledgerSystem, reach);
    closing.push(() => ledger.close());
    const metrics = new Registry();
    const checkLedger = recordVerdicts((acknowledged) => ledger.check(acknowledged), metrics);
    const own = await serveAdmin({ unreadyReasons: () => Promise.resolve([]) }, metrics, { port: 0, clock });
    closing.push(() => own.stop());
    const brokers = await openBrokers(reach);
    closing.push(() => brokers.close());
    const operator = () => issuer.issue({ operator: 'console' });
    let origin = '';
    const observer = openStatusReader({
      databases: reach.databases,
      brokers,
      counts: async () => fetchOrderCounts(origin, await operator()),
    });
    closing.push(() => observer.close());
    let services: ServiceProcess[] = [];
    const status = () => observer.status();
    const replicas = () => readReplicas(services);
    const files = await bundle();
    const console = await listen(notFoundHandler, {
      port: 0,
      clock,
      mounts: (app) =>
        mountConsole(app, files, {
          status,
          replicas,
          control(name, action) {
            const found = services.find((each) => each.name === name);
            // A gateway still has to pass on the answer to this.
            if (found) setTimeout(() => found.control(action), found.service === 'gateway' ? ANSWER_MS : 0);
            return found !== undefined;
          },
          ledger: async () => toLedgerReport(await checkLedger()),
          token: operator,
          traces: new TraceStore(),
        }),
    });
    closing.push(() => console.stop());
    const jwksFile = path.join(folder, 'jwks.json');
    writeFileSync(jwksFile, JSON.stringify(issuer.jwks));
    services = await createProcesses(options, { jwksFile, console: console.url });
    closing.push(() => stopAll(services));
    origin = services.find(({ service }) => service === 'gateway')?.url ?? '';
    await startAll(services);
    writeScrapeTargets(
      folder,
      [...services, { service: 'console', name: 'console', admin: own.url }].map(
        ({ service, name: instance, admin }) => ({
          targets: [new URL(admin).host],
          labels: { service, instance },
        }),
      ),
    );
    return {
      origin,
      services,
      admin: Object.fromEntries(services.map(({ name, admin }) => [name, admin])),
      stop,
      token: (subject) => issuer.issue(subject),
      status,
      replicas,
      checkLedger,
    };
  } catch (error) {
    await stop().catch(() => undefined);
    throw error;
  }
}

const notFoundHandler = () => Promise.resolve({ status: 404, headers: {}, body: '' });

async function createProcesses(
  {
    servers,
    folder,
    port,
    replicas = {},
    logLevel = 'info',
    corsOrigins = [],
    ordersApi,
    telemetry = {},
    say,
  }: FleetOptions,
  places: { jwksFile: string; console: string },
): Promise<ServiceProcess[]> {
  const logs = path.join(folder, 'logs');
  mkdirSync(logs, { recursive: true, mode: 0o700 });
  const numbered = serviceNames.flatMap((service) =>
    Array.from({ length: replicas[service] ?? 1 }, (_, at) => ({
      service,
      name: at === 0 ? service : `${service}-${at + 1}`,
    })),
  );
  const ports = await findFreePorts(2 * numbered.length);
  const secret = randomBytes(32).toString('base64url');
  const gatewayPort = port || (ports.at(-2) ?? 0);
  const gatewayHolder = (replicas.gateway ?? 1) > 1 ? path.join(folder, 'gateway-port.json') : undefined;
  const placed = numbered.map((each, at) => ({
    ...each,
    port: each.service === 'gateway' ? gatewayPort : (ports[2 * at] ?? 0),
    adminPort: ports[2 * at + 1] ?? 0,
  }));
  const originsOf = (service: ServiceName) =>
    placed.filter((each) => each.service === service).map((each) => localOrigin(each.port));
  const origins = Object.fromEntries(serviceNames.map((service) => [service, originsOf(service)])) as Record<
    ServiceName,
    string[]
  >;
  return placed.map(
    ({ service, name, ...at }) =>
      new ServiceProcess({
        service,
        name,
        say,
        url: localOrigin(at.port),
        admin: localOrigin(at.adminPort),
        log: path.join(logs, `${name}.log`),
        env: serviceEnvironment(service, at, {
          servers,
          origins,
          logLevel,
          secret,
          corsOrigins,
          ordersApi,
          telemetry: withCollector(telemetry, places.console),
          gatewayHolder,
          ...places,
        }),
        ...(service === 'gateway' && gatewayHolder !== undefined && { portHolder: gatewayHolder }),
      }),
  );
}

/** Traces that are asked for go to the console if no collector is named: a twentieth, so that it keeps up under load. */
function withCollector(telemetry: Record<string, string>, console: string): Record<string, string> {
  const { OTEL_TRACES_EXPORTER: exporter, OTEL_EXPORTER_OTLP_ENDPOINT: collector } = telemetry;
  if (exporter !== 'otlp' || collector !== undefined) return telemetry;
  return {
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${console}/v1/traces`,
    OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/json',
    OTEL_BSP_SCHEDULE_DELAY: '500', // somebody may be looking
    OTEL_TRACES_SAMPLER: 'parentbased_traceidratio',
    OTEL_TRACES_SAMPLER_ARG: '0.05',
    ...telemetry,
  };
}

function localOrigin(port: number): string {
  return `http://127.0.0.1:${port}`;
}

/** All at once, since each waits for what it needs; the gateway is ready when one of the others was. */
async function startAll(services: ServiceProcess[]): Promise<void> {
  for (const each of services) each.start();
  await Promise.all(services.map((each) => each.waitUntilReady(READY_WITHIN_MS)));
}

/** Stops the gateway before the services that it calls. */
async function stopAll(services: ServiceProcess[]): Promise<void> {
  const gateways = services.filter(({ service }) => service === 'gateway');
  await Promise.all(gateways.map((each) => each.stop()));
  await Promise.all(services.map((each) => each.stop()));
}
