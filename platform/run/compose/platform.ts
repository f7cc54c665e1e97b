import { once } from 'node:events';
import { createServer } from 'node:net';
import path from 'node:path';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { partnersOf } from '@tradewind/core/systems/partners.ts';
import { readPartitions } from '@tradewind/host/config.ts';
import { throwFirstError } from '@tradewind/chassis/disposal.ts';
import { lockDataFolder } from '../running-system/data-folder.ts';
import { assertGatewayPortAvailable } from '../running-system/gateway-port.ts';
import type { Platform } from '../running-system/platform.ts';
import { startRetention } from '../running-system/storage/expire.ts';
import type { KafkaClient } from './config.ts';
import { startFleet, type FleetOptions } from './fleet/fleet.ts';
import type { ServiceProcess } from './fleet/service-process.ts';
import { createServerAccess, toConnectionInfo, toServerConnections } from './servers/access.ts';
import type { Listener } from './servers/accounts.ts';
import { findContainers, type ComposeContainer } from './servers/containers.ts';
import {
  composeDown,
  composeUp,
  defaultPorts,
  portInUseMessage,
  portVariables,
  findRunningContainers,
  type ComposeProject,
  type ServerPorts,
} from './servers/docker.ts';
import { enableFeatureFlags } from './servers/feature-flags.ts';
import { generateServerFiles } from './servers/generate.ts';
import { writeListenerFiles } from './servers/listeners.ts';
import { composeOwnerAccess } from './servers/owner-access.ts';
import { setUpServers, type Partitions } from './servers/set-up.ts';

export interface ComposeOptions {
  system: LoadedSystem;
  /** The data folder, used by one running platform at a time. Certificates, passwords and logs are beneath it. */
  data: string;
  /** Port of the gateway; 0 picks a free one. */
  port: number;
  say(line: string): void;
  /** Name of the containers and volumes. Default `tradewind`; two projects can run side by side, with other ports. */
  project?: string;
  ports?: ServerPorts;
  /**
   * What happens to the servers at the end. With `as-found`, their containers are removed unless they ran before, and
   * their data stays.
   */
  atEnd?: 'leave' | 'as-found' | 'remove-all';
  replicas?: FleetOptions['replicas'];
  kafkaClient?: KafkaClient;
  listeners?: Listener[];
  logLevel?: 'debug' | 'info' | 'warn' | 'error';
  env?: FleetOptions['env'];
  /** Default: KAFKA_PARTITIONS of `env`. */
  partitions?: Partitions;
  /** Called once the servers are set up, before any service starts. */
  beforeServices?: () => Promise<void>;
  whileStarting?: () => Promise<void>;
  stopRequested?: Promise<unknown>;
}

/** A platform in which each service is a child process, and the servers run in containers. */
export interface ComposePlatform extends Platform {
  /** The service processes, in start order. */
  services: ServiceProcess[];
  containers: ComposeContainer[];
  project: ComposeProject;
}

/**
 * Starts the servers in containers, then the services.
 * @throws FolderInUse, or an Error in one line for a user.
 */
export function startCompose(options: ComposeOptions): Promise<ComposePlatform> {
  return withDataFolder(options, async (held) => {
    await assertGatewayPortAvailable(options.port);
    return start(held);
  });
}

/**
 * Starts the servers in containers without any service, and holds the data folder while `work` runs.
 * @throws as `startCompose`, or what `work` throws
 */
export function withComposeServers<Result>(options: ComposeOptions, work: () => Promise<Result>): Promise<Result> {
  return withDataFolder(options, async (held) => {
    await startServers(held);
    const result = await work();
    await held.end();
    return result;
  });
}

export function composeProjectOf({ data, project, ports }: Pick<ComposeOptions, 'data' | 'project' | 'ports'>) {
  return { name: project ?? 'tradewind', folder: path.resolve(data, 'compose'), ports: ports ?? defaultPorts };
}

/** Locks the data folder for `use`, which calls `end` when it is done with it. If `use` fails, that is done for it. */
async function withDataFolder<Result>(
  options: ComposeOptions,
  use: (options: StartOptions) => Promise<Result>,
): Promise<Result> {
  const held = lockDataFolder(options.data, options.system.name);
  const project = composeProjectOf(options);
  let found: Map<string, string> | undefined;
  const findRunning = async () => (found = await findRunningContainers(project));
  const end = async (): Promise<void> => {
    try {
      if (found) await cleanUpServers(project, options.atEnd ?? 'leave', found.size > 0);
    } finally {
      held.release();
    }
  };
  try {
    return await use({ ...options, project, held, findRunning, end });
  } catch (error) {
    await end().catch(() => undefined);
    throw error;
  }
}

interface StartOptions extends Omit<ComposeOptions, 'project'> {
  project: ComposeProject;
  held: ReturnType<typeof lockDataFolder>;
  /** Finds the containers that ran before this start. */
  findRunning(): Promise<Map<string, string>>;
  end(): Promise<void>;
}

async function startServers({ project, findRunning, say, listeners = [], ...options }: StartOptions) {
  const found = await findRunning();
  const system = { ...options.system, listeners };
  const partitions = options.partitions ?? readPartitions(options.env ?? {});
  const generated = await generateServerFiles(system, project.folder, Date.now());
  await assertServerPortsAvailable(project.ports, found);
  say(`Starting Kafka, RabbitMQ and PostgreSQL in containers (project ${project.name})`);
  await composeUp(project, generated.definitionsDigest);
  const access = createServerAccess(generated, project.ports);
  writeListenerFiles(project.folder, listeners, access);
  const containers = await findContainers(project);
  const rabbitmq = containers.find(({ name }) => name === 'rabbitmq');
  const setUp = () => setUpServers(system, access, generated.passwords, partitions);
  await Promise.all([
    setUp(),
    ...(rabbitmq && found.get('rabbitmq') !== rabbitmq.id ? [enableFeatureFlags(rabbitmq)] : []),
  ]);
  return { access, generated, containers, setUp };
}

async function start(given: StartOptions): Promise<ComposePlatform> {
  const { project, held, end, say, kafkaClient = 'kafkajs', ...options } = given;
  const { folder } = held;
  const { system } = options;
  const { access, generated, containers, setUp } = await startServers(given);
  await options.beforeServices?.();
  say(`Starting the gateway and each service as a process; each logs to ${path.join(folder, 'logs')}`);
  const reach = toConnectionInfo(system, access);
  const fleet = await startFleet({
    ...options,
    servers: toServerConnections(access, generated, kafkaClient),
    reach,
    folder,
    say,
    // The set-up is repeated after a pause: if Kafka has lost its volume, it has lost its ACLs too.
    beforeResume: setUp,
  });
  const expiry = await startRetention(
    system,
    composeOwnerAccess(system, folder, project.ports),
    fleet.personalKeys,
  ).catch((error: unknown) => fleet.stop().then(() => Promise.reject(error)));
  held.announce({
    ...reach,
    pid: process.pid,
    system: system.file,
    systemName: system.name,
    counts: system.counts,
    ...partnersOf(system),
    gateway: fleet.origin,
    admin: fleet.admin,
    personalKeys: fleet.personalKeys,
  });
  const cleanup = new AsyncDisposableStack();
  cleanup.defer(fleet.stop);
  cleanup.defer(expiry.stop);
  return {
    ...fleet,
    folder,
    containers,
    project,
    async stop() {
      await cleanup.disposeAsync().catch(throwFirstError).finally(end);
    },
  };
}

async function cleanUpServers(
  project: ComposeProject,
  how: 'leave' | 'as-found' | 'remove-all',
  ranBefore: boolean,
): Promise<void> {
  if (how === 'remove-all') await composeDown(project, { volumes: true });
  if (how === 'as-found' && !ranBefore) await composeDown(project, { volumes: false });
}

/**
 * Checks that the servers' ports are free, except those of servers that already run.
 * @throws Error in one line
 */
async function assertServerPortsAvailable(ports: ServerPorts, found: Map<string, string>): Promise<void> {
  for (const [name, port] of Object.entries(ports) as [keyof ServerPorts, number][]) {
    if (found.has(name === 'management' ? 'rabbitmq' : name)) continue;
    const probe = createServer();
    try {
      await once(probe.listen(port, '127.0.0.1'), 'listening');
    } catch (cause) {
      throw new Error(portInUseMessage(port, portVariables[name]), { cause });
    }
    await once(probe.close(), 'close');
  }
}
