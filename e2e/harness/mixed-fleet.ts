import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import {
  serviceEnvironment,
  type FleetSettings,
  type ServerConnections,
} from '@tradewind/run/compose/fleet/environment.ts';
import { ServiceProcess } from '@tradewind/run/compose/fleet/service-process.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { localKeysUrl } from '@tradewind/run/running-system/personal-keys.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { say } from '../../compat/harness/progress.ts';
import type { Version } from '../../test/bed/versions.ts';
import { compileCache } from '../../test/harness/compile-cache.ts';
import { serviceNames } from '../../test/harness/shop-processes.ts';

const READY_WITHIN_MS = 180_000;
/** The drain time. As in the chart, a process that is told to stop keeps serving until its callers have noticed. */
const DRAIN_MS = '5000';

export interface MixedFleetOptions {
  versions: Version[];
  folder: string;
  servers: ServerConnections;
  jwks: object;
  /** Further environment variables of every process. */
  settings: Record<string, string>;
}

interface Slot {
  service: string;
  version: Version;
  port: number;
  adminPort: number;
}

/**
 * A fleet with one process of each version for each service, which may be running or not. Callers know the addresses of
 * all.
 */
export class MixedFleet {
  readonly #processes: { version: Version; process: ServiceProcess }[];
  readonly #shared: FleetSettings;
  /** The gateways that a load balancer would send clients to. */
  #gateways: ServiceProcess[] = [];
  #requests = 0;

  private constructor(slots: Slot[], options: MixedFleetOptions) {
    const shared = (this.#shared = sharedSettings(slots, options));
    this.#processes = slots.map((slot) => ({ version: slot.version, process: createProcess(slot, shared, options) }));
  }

  static async create(options: MixedFleetOptions): Promise<MixedFleet> {
    const ports = await findFreePorts(2 * serviceNames.length * options.versions.length);
    const slots = serviceNames.flatMap((service) =>
      options.versions.map((version) => ({ service, version, port: ports.pop() ?? 0, adminPort: ports.pop() ?? 0 })),
    );
    return new MixedFleet(slots, options);
  }

  /** How often a process died and was started again. */
  get deaths(): number {
    return this.#processes.reduce((sum, { process }) => sum + process.restarts, 0);
  }

  /** Returns the origin of the next gateway, in turn. */
  nextOrigin(): string {
    this.#requests += 1;
    return this.#gateways[this.#requests % this.#gateways.length]?.url ?? '';
  }

  /** Returns the variables for a further program of a service, such as its migration. */
  environmentOf(service: string): Record<string, string> {
    return serviceEnvironment(service, { port: 0, adminPort: 0 }, this.#shared);
  }

  processOf(service: string, version: Version): ServiceProcess {
    const found = this.#processes.find((each) => each.version === version && each.process.service === service);
    if (!found) throw new Error(`The fleet has no ${service} of ${version.name}.`);
    return found.process;
  }

  async start(service: string, version: Version): Promise<void> {
    const process = this.processOf(service, version);
    process.start();
    await process.waitUntilReady(READY_WITHIN_MS);
    if (service === 'gateway') this.#gateways.push(process);
  }

  async stop(service: string, version: Version): Promise<void> {
    const process = this.processOf(service, version);
    this.#gateways = this.#gateways.filter((each) => each !== process);
    await process.stop();
  }

  async stopAll(): Promise<void> {
    await Promise.all(this.#processes.map(({ process }) => process.stop()));
  }
}

const originOf = (port: number) => `http://127.0.0.1:${port}`;

function sharedSettings(slots: Slot[], { folder, jwks, servers }: MixedFleetOptions): FleetSettings {
  const jwksFile = path.join(folder, 'jwks.json');
  writeFileSync(jwksFile, JSON.stringify(jwks));
  const originsOf = (name: string) => slots.filter(({ service }) => service === name).map(({ port }) => originOf(port));
  return {
    origins: Object.fromEntries(serviceNames.map((name) => [name, originsOf(name)])),
    servers,
    jwksFile,
    console: '',
    secret: randomBytes(32).toString('base64url'),
    logLevel: 'warn',
    system: shop,
    env: { PERSONAL_KEYS_URL: localKeysUrl(folder, {}) },
  };
}

function createProcess(
  { service, version, ...ports }: Slot,
  shared: FleetSettings,
  { folder, settings }: MixedFleetOptions,
): ServiceProcess {
  return new ServiceProcess({
    service,
    name: `${service} of ${version.name}`,
    program: [path.join(version.root, 'services', service, 'main.ts')],
    url: originOf(ports.port),
    admin: originOf(ports.adminPort),
    log: path.join(folder, `${service}-${version.name}-process.log`),
    env: {
      ...serviceEnvironment(service, ports, shared),
      ...settings,
      DRAIN_MS,
      ...compileCache,
    },
    say,
  });
}
