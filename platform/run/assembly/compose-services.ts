import { restingPart } from '@tradewind/chassis/clock.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { SharedCommits } from '@tradewind/core/commands/runtime/shared-commits/shared-commits.ts';
import type { SagaDirectory } from '@tradewind/core/parts/runtime/saga-directory.ts';
import type { SharedProcess } from '@tradewind/core/parts/runtime/shared-process.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import { createService, readSettings } from '@tradewind/core/services/runtime/create-service.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { readLogLayout, readPartitions } from '@tradewind/host/config.ts';
import { openStorage, type StorageOptions } from '@tradewind/host/open-storage.ts';
import { ServiceResources } from '@tradewind/host/resources.ts';
import { shareWithinService } from '@tradewind/host/share-commits.ts';
import type { PostgresLog } from '@tradewind/log/postgres/log.ts';
import type { PostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import type { Closing } from '../os/close-all.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import type { Environment } from '../running-system/local-config.ts';
import type { AmongOthers } from './among-others.ts';
import type { ServiceCalls } from './calls.ts';

/** A service with its storage, and the component that starts it. */
export type ComposedService = Awaited<ReturnType<typeof composeService>>;

/** The adapters and the configuration that all services of the process share. */
interface SharedPorts {
  log: PostgresLog;
  tasks: PostgresTasks;
  sharedCommits: SharedCommits | undefined;
  sagaDirectory?: SagaDirectory;
  sharedProcess?: SharedProcess;
  wakeup: Wakeup;
  calls: ServiceCalls;
  databases: Record<string, string>;
  env: Environment;
  adapters?: StorageOptions['adapters'];
  /** Set if the service is not going to start. */
  isRehearsal?: boolean | undefined;
  /**
   * Set if other processes run the same services on the same storage. The start then waits for a database that does not
   * answer.
   */
  amongOthers?: Pick<AmongOthers, 'retryWindow' | 'stir'> | undefined;
}

/** Gives one service the ports that it declares. */
export async function composeService(
  declared: DeclaredService,
  runtime: ServiceRuntime,
  {
    log,
    tasks,
    sharedCommits,
    wakeup,
    calls,
    databases,
    env,
    adapters,
    amongOthers,
    isRehearsal,
    ...ofProcess
  }: SharedPorts,
  closing: Closing,
) {
  const access = accessOf(declared);
  const settings = readSettings(declared, env);
  // A PostgreSQL of this process has just answered, so opening a connection to it is not retried.
  const noRetry = { ...runtime, until: 0, signal: AbortSignal.abort() };
  const resources = new ServiceResources(declared.name, runtime, amongOthers?.retryWindow ?? noRetry, wakeup);
  closing.push(() => resources.close());
  const url = (variable: string) => requireDatabaseUrl(databases, access.databases[variable] ?? variable);
  const layout = readLogLayout(env) ?? (amongOthers && 'stores-if-new');
  // A commit reaches the queues and the other services only if they are in its database.
  const reach = amongOthers
    ? { queues: tasks.inCommit, sharedCommits }
    : { sharedCommits: shareWithinService(declared, runtime, env) };
  const near = access.log ? ({ log, layout, queues: reach.queues } as const) : undefined;
  const storage = await openStorage(
    declared,
    { url, settings, embedded: !amongOthers, near, adapters, isRehearsal },
    resources,
  );
  const http = access.calls.length > 0 ? calls.openClient(runtime) : undefined;
  const ports = {
    ...storage,
    sharedCommits: reach.sharedCommits,
    sagaDirectory: ofProcess.sagaDirectory,
    sharedProcess: ofProcess.sharedProcess,
    sharesDatabaseWithLog: amongOthers !== undefined,
    rebuildsChanged: amongOthers === undefined,
    wakeup,
    http,
    log: access.log && log,
    tasks: access.tasks && tasks,
  };
  const service = createService(declared, { ...ports, partitions: readPartitions(env) }, runtime, settings);
  const { stir } = restingPart(runtime.clock, 'service');
  const handler = afterWrites(createServiceHandler(service, runtime), () => (stir(), amongOthers?.stir(declared.name)));
  const component = calls.expose(service, withHealth(handler, service), runtime);
  return { ...storage, declared, service, component, metrics: runtime.metrics };
}

/** Only a poll finds a write that makes no event, such as the request for a rebuild, so each write wakes its service. */
function afterWrites(handler: Handler, stir: () => void): Handler {
  return (request) =>
    request.method === 'GET' || request.method === 'HEAD' ? handler(request) : handler(request).finally(stir);
}
