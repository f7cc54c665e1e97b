import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { openStoppable } from '@tradewind/chassis/disposal.ts';
import { serveAdmin } from '@tradewind/chassis/http/express/admin.ts';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { bundle } from '@tradewind/console/bundle.ts';
import { mountConsole, type ConsoleSources } from '@tradewind/console/mount.ts';
import type { ReplicaAction } from '@tradewind/console/status.ts';
import { TraceStore } from '@tradewind/console/traces/store.ts';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { Registry } from 'prom-client';
import { operatorName } from '../../os/operator-name.ts';
import { findFreePorts } from '../../os/ports.ts';
import { withPrograms } from '../../programs/run.ts';
import type { ConnectionInfo } from '../../running-system/connection-info.ts';
import { openConsoleSecret } from '../../running-system/console-secret.ts';
import { consoleSourcesOf } from '../../running-system/console-sources.ts';
import { ACKNOWLEDGEMENTS_FILE } from '../../running-system/data-folder.ts';
import { recordVerdicts } from '../../running-system/ledger-metrics.ts';
import type { Environment, Replicas } from '../../running-system/local-config.ts';
import { grantPauses, type Pausable } from '../../running-system/pause.ts';
import { localKeysUrl } from '../../running-system/personal-keys.ts';
import type { RunningServices } from '../../running-system/platform.ts';
import { writeScrapeTargets } from '../../running-system/scrape-targets.ts';
import { connectServers } from '../../running-system/servers.ts';
import { tokenIdentity } from '../../running-system/token-identity.ts';
import { serviceEnvironment, type ServerConnections } from './environment.ts';
import { readReplicas } from './replicas.ts';
import { ServiceProcess } from './service-process.ts';
import { readSpans } from './span-channel.ts';
import { startAll, stopAll } from './start-and-stop.ts';

const ANSWER_MS = 50;
/** The name of the manifest file, which the gateway reads from the data folder. */
const MANIFEST = 'manifest.json';

export interface FleetOptions {
  /** The store of the console's traces, if it outlasts these services. */
  traces?: TraceStore;
  system: LoadedSystem;
  servers: ServerConnections;
  /** How this process, the console and the ledger connect to the servers. */
  reach: ConnectionInfo;
  /** The folder for keys, logs and the token issuer's key pair. */
  folder: string;
  /** Port of the gateway; 0 picks a free one. */
  port: number;
  replicas?: Replicas;
  logLevel?: string;
  /** The variables that the child processes get: settings of the services and the gateway, and OpenTelemetry's. */
  env?: Environment;
  /** Called before the services start again after a pause. */
  beforeResume?: () => Promise<void>;
  /** Called once the processes are started. They are expected to become ready only after it has resolved. */
  whileStarting?: () => Promise<void>;
  /** Ends the wait for the processes, with `StartCancelled`. */
  stopRequested?: Promise<unknown>;
  say(line: string): void;
}

export class StartCancelled extends Error {}

/** All services, each in a process of its own. */
export interface Fleet extends RunningServices {
  replicas: NonNullable<RunningServices['replicas']>;
  /** The service processes, in start order. */
  services: ServiceProcess[];
}

/**
 * Starts each service and the gateway as a child process.
 * @throws Error in one line for a user when a service does not start.
 */
export function startFleet(options: FleetOptions): Promise<Fleet> {
  return withPrograms(options, startProcesses);
}

async function startProcesses(options: FleetOptions): Promise<Fleet> {
  const { system, folder, reach } = options;
  const manifest = manifestOf(system);
  const personalKeys = localKeysUrl(folder, options.env);
  return openStoppable(async (cleanup): Promise<Omit<Fleet, 'stop'>> => {
    const issuer = await openLocalIssuer({ folder, ...tokenIdentity, clock });
    const consoleSecret = openConsoleSecret(folder, options.env);
    const ofConsole = await openLocalIssuer({ folder, boundTo: consoleSecret, ...tokenIdentity, clock });
    const acknowledgementsFile = path.join(folder, ACKNOWLEDGEMENTS_FILE);
    const servers = cleanup.use(connectServers(system, { ...reach, personalKeys, acknowledgementsFile }));
    await servers.connect();
    const metrics = new Registry();
    const checkLedger = recordVerdicts(servers.checkLedger, metrics);
    const own = await serveAdmin({ unreadyReasons: () => Promise.resolve([]) }, metrics, { port: 0, clock });
    cleanup.defer(() => own.stop());
    const operator = (actor?: string) => ofConsole.issue({ operator: 'console', actor });
    let origin = '';
    const asConsole = async () => ({ origin, token: await operator() });
    let services: ServiceProcess[] = [];
    const status = () => servers.status(asConsole);
    const replicas = () => readReplicas(system, services);
    const files = await bundle(system.console);
    const { traces = new TraceStore() } = options;
    const sources: ConsoleSources = {
      ...consoleSourcesOf({ ...servers, checkLedger }, asConsole),
      replicas,
      control: (name, action) => control(services, name, action),
      token: operator,
      operator: operatorName(process.env),
      traces,
    };
    const console = await listen(notFoundHandler, {
      port: 0,
      clock,
      mounts: (app) => mountConsole(app, files, sources, consoleSecret),
    });
    cleanup.defer(() => console.stop());
    const jwksFile = path.join(folder, 'jwks.json');
    writeFileSync(jwksFile, JSON.stringify(ofConsole.jwks));
    writeFileSync(path.join(folder, MANIFEST), JSON.stringify(manifest));
    services = await createProcesses(options, { jwksFile, console: console.url }, traces);
    cleanup.defer(() => stopAll(services));
    origin = services.find(({ service }) => service === 'gateway')?.url ?? '';
    const started = startAll(services, options.whileStarting);
    await Promise.race([started, options.stopRequested?.then(() => Promise.reject(new StartCancelled())) ?? started]);
    cleanup.defer(grantPauses(folder, toPausable(services, options), options.say).stop);
    writeScrapeTargets(
      system,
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
      personalKeys,
      consoleSecret,
      services,
      admin: Object.fromEntries(services.map(({ name, admin }) => [name, admin])),
      token: (subject) => issuer.issue(subject),
      status,
      replicas,
      checkLedger,
    };
  });
}

/** Injects a fault into a process, or revives it. @returns false if there is no such process. */
function control(services: ServiceProcess[], name: string, action: ReplicaAction): boolean {
  const found = services.find((each) => each.name === name);
  // A fault is injected into a gateway only after a delay, since the gateway must first forward the response to the
  // request that asked for the fault.
  if (found) setTimeout(() => found.control(action), found.service === 'gateway' ? ANSWER_MS : 0);
  return found !== undefined;
}

const notFoundHandler = () => Promise.resolve({ status: 404, headers: {}, body: '' });

async function createProcesses(
  { system, servers, folder, port, replicas = {}, logLevel = 'info', env = {}, say }: FleetOptions,
  places: { jwksFile: string; console: string },
  traces: TraceStore,
): Promise<ServiceProcess[]> {
  const logs = path.join(folder, 'logs');
  mkdirSync(logs, { recursive: true, mode: 0o700 });
  const names = [...system.services.map(({ name }) => name), 'gateway'];
  const numbered = names.flatMap((service) =>
    Array.from({ length: replicas[service] ?? 1 }, (_, at) => ({
      service,
      name: at === 0 ? service : `${service}-${at + 1}`,
    })),
  );
  const ports = await findFreePorts(2 * numbered.length);
  const secret = randomBytes(32).toString('base64url');
  const gatewayPort = port || (ports.at(-2) ?? 0);
  const gatewayHolder = (replicas.gateway ?? 1) > 1 ? path.join(folder, 'gateway-port.json') : undefined;
  // The file is removed first. In a copied data folder it names the gateway of the original platform, which a standby
  // gateway would watch and might kill.
  if (gatewayHolder) rmSync(gatewayHolder, { force: true });
  const placed = numbered.map((each, at) => ({
    ...each,
    port: each.service === 'gateway' ? gatewayPort : (ports[2 * at] ?? 0),
    adminPort: ports[2 * at + 1] ?? 0,
  }));
  const originsOf = (service: string) =>
    placed.filter((each) => each.service === service).map((each) => localOrigin(each.port));
  const origins = Object.fromEntries(names.map((service) => [service, originsOf(service)]));
  return placed.map(
    ({ service, name, ...at }) =>
      new ServiceProcess({
        service,
        name,
        say,
        onMessage: (message) => readSpans(message).forEach((span) => traces.add(span)),
        program: [path.join(import.meta.dirname, 'main.ts'), service, ...sourceOf(service, system, folder)],
        url: localOrigin(at.port),
        admin: localOrigin(at.adminPort),
        log: path.join(logs, `${name}.log`),
        env: serviceEnvironment(service, at, {
          servers,
          origins,
          logLevel,
          secret,
          system,
          env: { ...env, PERSONAL_KEYS_URL: localKeysUrl(folder, env) },
          gatewayHolder,
          ...places,
        }),
        ...(service === 'gateway' && gatewayHolder !== undefined && { portHolder: gatewayHolder }),
      }),
  );
}

/**
 * Returns the file that a process loads: the manifest for the gateway, and for a service its own file or the system's.
 */
function sourceOf(
  service: string,
  { file, serviceFiles, stoodInFor }: LoadedSystem,
  folder: string,
): [kind: string, file: string] {
  if (service === 'gateway') return ['manifest', path.join(folder, MANIFEST)];
  if (stoodInFor?.includes(service)) return ['stand-in', file];
  const own = serviceFiles.get(service);
  return own === undefined ? ['system', file] : ['service', own];
}

function localOrigin(port: number): string {
  return `http://127.0.0.1:${port}`;
}

/** Makes the services pausable. The gateway keeps running during a pause, and answers 503. */
function toPausable(processes: ServiceProcess[], { beforeResume }: FleetOptions): Pausable {
  const services = processes.filter(({ service }) => service !== 'gateway');
  return {
    pause: () => stopAll(services),
    async resume() {
      try {
        await beforeResume?.();
      } finally {
        await startAll(services);
      }
    },
  };
}
