import { HintOutlet } from '@tradewind/chassis/hints/outlet.ts';
import { announceRoutes } from '@tradewind/core/http/public-route.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import { createService, declareBrokers } from '@tradewind/core/services/runtime/create-service.ts';
import type { ServicePorts, SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { isSameDatabase } from '@tradewind/event-store/continuity/examine.ts';
import { asCanary } from './canary.ts';
import {
  peerVariable,
  type LogConfig,
  type PeersConfig,
  type ProcessConfig,
  type TasksConfig,
  type TopicsConfig,
} from './config.ts';
import { configOf } from './declared-config.ts';
import { openLog, openLogInPostgres } from './open-log.ts';
import { openStorage, type Storage } from './open-storage.ts';
import { openTasks } from './open-tasks.ts';
import { openPeers } from './peers.ts';
import type { ServiceResources } from './resources.ts';
import { restWithoutWork } from './rest.ts';
import { runService, type RunOptions } from './run.ts';
import { shareWithinService } from './share-commits.ts';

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
      async open(config, resources) {
        await resources.passFence(fencedUrlsOf(declared, config as Config), (trial) =>
          rehearse(declared, config as Config, trial),
        );
        const { pendingWork, ...ports } = await openPorts(declared, config as Config, resources);
        const isCanary = config.TRADEWIND_CANARY === 'true';
        const runtime = await restWithoutWork(resources, pendingWork);
        const wakeup = new HintOutlet(ports.wakeup, runtime.clock);
        // A canary leaves its failures to other replicas, so it keeps no command.
        const sharedCommits = isCanary ? undefined : shareWithinService(declared, runtime, env);
        const all = { ...ports, wakeup, sharedCommits };
        const service = createService(declared, isCanary ? asCanary(all, runtime.clock) : all, runtime, config);
        const routes = [...service.routes, announceRoutes(service), wakeup.route];
        return { ...service, routes, interruptWaits: () => wakeup.close() };
      },
    },
    env,
    options,
  );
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
  const ports = await openPorts(declared, config, resources, true);
  createService(declared, ports, resources.runtime, config);
  await declareBrokers(declared, ports, (what, step) => resources.retry(what, step));
}

async function openPorts(
  declared: DeclaredService,
  config: Config,
  resources: ServiceResources,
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
    openStorage(declared, { url, settings: config, near, isRehearsal }, resources),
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
