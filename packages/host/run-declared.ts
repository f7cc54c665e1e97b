import { readConfig } from '@tradewind/chassis/config.ts';
import { scanDatabase } from '@tradewind/chassis/postgres/pending-work.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import { countCommits } from '@tradewind/core/commands/runtime/shared-commits/metrics.ts';
import type { ReplaceProcess } from '@tradewind/core/parts/runtime/shared-process.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import { createService, declareBrokers } from '@tradewind/core/services/runtime/create-service.ts';
import type { ServicePorts, SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { isSameDatabase } from '@tradewind/event-store/continuity/examine.ts';
import { z } from 'zod';
import { buildProcess, type OpenedService } from './build-process.ts';
import {
  peerVariable,
  sharingConfig,
  type LogConfig,
  type PeersConfig,
  type ProcessConfig,
  type TasksConfig,
  type TopicsConfig,
} from './config.ts';
import { configOf } from './declared-config.ts';
import { openLog, openLogInPostgres } from './open-log.ts';
import { openStorage, workSourcesOf, type Storage } from './open-storage.ts';
import { openTasks } from './open-tasks.ts';
import { openPeers } from './peers.ts';
import type { ServiceResources } from './resources.ts';
import { runService, type RunOptions } from './run.ts';

/**
 * The parsed settings of a declared service. Only the variables of the ports that the service needs are really present
 * (see `configOf`), and no other port is opened.
 */
type Config = ProcessConfig & PeersConfig & LogConfig & TopicsConfig & TasksConfig & SettingValues;

/** Runs a declared service as this process, as `runService` does. */
export function runDeclared(
  declared: DeclaredService,
  env: Record<string, string | undefined>,
  options?: RunOptions,
): Promise<void> {
  return runService(
    {
      name: declared.name,
      config: configOf(declared),
      async open(config, resources, replaceProcess) {
        await resources.passFence(fencedUrlsOf(declared, config as Config), (trial) =>
          rehearse(declared, config as Config, trial),
        );
        return openPod(declared, config as Config, resources, { env, replaceProcess });
      },
    },
    env,
    options,
  );
}

/** Builds the process of one service. The adapters of the brokers get the plain clock, and do not rest. */
async function openPod(
  declared: DeclaredService,
  config: Config,
  resources: ServiceResources,
  { env, replaceProcess }: { env: Record<string, string | undefined>; replaceProcess: ReplaceProcess },
): Promise<Service> {
  const { runtime } = resources;
  const sharesCommits = readConfig(z.object(sharingConfig), env).SHARED_COMMITS === 'on';
  let storage: Storage | undefined;
  const pod = await buildProcess<OpenedService & { ports: Storage }, undefined, unknown>({
    form: { type: 'pod', isCanary: config.TRADEWIND_CANARY === 'true' },
    services: [declared],
    clock: runtime.clock,
    replaceProcess,
    cleanup: new AsyncDisposableStack(),
    openAdapters: async ({ wakeup }) => ({
      async openService(_, { clock }) {
        const own = resources.within({ ...runtime, clock }, wakeup);
        const ports = await openPorts(declared, config, { brokers: resources.within(runtime, wakeup), storage: own });
        storage = ports;
        return { declared, runtime: own.runtime, settings: config, ports };
      },
      tellReplicas: (channel) => storage?.replicas?.send([channel]),
      openGateway: async () => undefined,
      scansOf: (services) =>
        services.flatMap(({ ports: { pendingWork } }) => {
          const sources = workSourcesOf(declared.name, pendingWork);
          return pendingWork.store ? scanDatabase(sources, pendingWork.store.findWork) : [];
        }),
      observeCommits: () => (sharesCommits ? countCommits(runtime.metrics) : undefined),
    }),
  });
  const [{ service }] = pod.services as [(typeof pod.services)[number]];
  // `runService` logs the start and the stop itself.
  const silent = runtime.logger.child({}, { level: 'silent' });
  const start: Service['start'] = (retry) =>
    pod.start(silent, () => ({ ...service, start: () => service.start(retry) }));
  return { ...service, start, stop: pod.stop };
}

/** Returns the URLs of the service's database, and of the brokers if they are in PostgreSQL. */
function fencedUrlsOf(declared: DeclaredService, config: Config): string[] {
  const { log, tasks } = accessOf(declared);
  const urls = [
    config['DATABASE_URL'],
    log && config.LOG === 'postgres' && config.LOG_DATABASE_URL,
    tasks && config.TASKS === 'postgres' && config.TASKS_DATABASE_URL,
  ];
  return urls.filter((url) => typeof url === 'string');
}

/** Does what a start does before the service takes work. Unlike a start, it needs an answer of each broker. */
async function rehearse(declared: DeclaredService, config: Config, resources: ServiceResources): Promise<void> {
  const ports = await openPorts(declared, config, { brokers: resources, storage: resources }, true);
  createService(declared, ports, resources.runtime, config);
  await declareBrokers(declared, ports, (what, step) => resources.retry(what, step));
}

async function openPorts(
  declared: DeclaredService,
  config: Config,
  { brokers: resources, storage: ofStorage }: Record<'brokers' | 'storage', ServiceResources>,
  isRehearsal = false,
): Promise<ServicePorts & Storage> {
  const access = accessOf(declared);
  const hasPeers = access.calls.some((service) => config[peerVariable(service)] !== undefined);
  const http = hasPeers ? await openPeers(config, resources) : undefined;
  const url = (variable: string) => String(config[variable]);
  const inPostgres = access.log && config.LOG === 'postgres' ? await openLogInPostgres(config, resources) : undefined;
  const moves = Object.keys(access.databases).map((variable) => resources.awaitMove(url(variable)));
  const near = inPostgres && { log: inPostgres, layout: undefined };
  const opening = Promise.all(moves).then(() =>
    openStorage(declared, { url, settings: config, near, isRehearsal }, ofStorage),
  );
  const hasSameDatabase = () =>
    opening.then(({ continuity }) => !isRehearsal && continuity !== undefined && isSameDatabase(continuity));
  const [storage, log, tasks] = await Promise.all([
    opening,
    access.log && (inPostgres ?? openLog(config, resources, hasSameDatabase)),
    access.tasks && openTasks(config, resources),
  ]);
  return { ...storage, log, partitions: config.KAFKA_PARTITIONS, tasks, http, wakeup: resources.wakeup };
}
