import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import { readSettings } from '@tradewind/core/services/runtime/create-service.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { ServiceCalls } from '@tradewind/host/calls.ts';
import { readLogLayout, readPartitions } from '@tradewind/host/config.ts';
import { openStorage, type StorageOptions } from '@tradewind/host/open-storage.ts';
import { ServiceResources } from '@tradewind/host/resources.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import type { Environment } from '../running-system/local-config.ts';
import type { AmongOthers } from './among-others.ts';
import type { Brokers } from './brokers.ts';

/** A service with its storage. */
export type AssembledService = Awaited<ReturnType<typeof openService>>;

/** The adapters and the configuration that all services of the process share. */
interface Shared extends Brokers {
  wakeup: Wakeup;
  calls: ServiceCalls;
  databases: Record<string, string>;
  env: Environment;
  adapters?: StorageOptions['adapters'];
  /** Set if the service is not going to start. */
  isRehearsal?: boolean | undefined;
  /** With it, the start waits for a database that does not answer. */
  amongOthers?: AmongOthers | undefined;
}

/** Opens the ports that one service declares. */
export async function openService(
  declared: DeclaredService,
  runtime: ServiceRuntime,
  { log, tasks, wakeup, calls, databases, env, adapters, amongOthers, isRehearsal }: Shared,
  cleanup: AsyncDisposableStack,
) {
  const access = accessOf(declared);
  const settings = readSettings(declared, env);
  // A PostgreSQL of this process has just answered, so opening a connection to it is not retried.
  const noRetry = { ...runtime, until: 0, signal: AbortSignal.abort() };
  const resources = new ServiceResources(declared.name, runtime, amongOthers?.retryWindow ?? noRetry, wakeup);
  cleanup.defer(() => resources.close());
  const url = (variable: string) => requireDatabaseUrl(databases, access.databases[variable] ?? variable);
  const layout = readLogLayout(env) ?? (amongOthers && 'stores-if-new');
  // A commit reaches the queues only if they are in its database.
  const near = access.log ? ({ log, layout, queues: amongOthers && tasks.inCommit } as const) : undefined;
  const storage = await openStorage(
    declared,
    { url, settings, embedded: !amongOthers, near, adapters, isRehearsal },
    resources,
  );
  const ports = {
    ...storage,
    sharesDatabaseWithLog: amongOthers !== undefined,
    http: access.calls.length > 0 ? calls.openClient(runtime) : undefined,
    log: access.log && log,
    tasks: access.tasks && tasks,
    partitions: readPartitions(env),
  };
  return { ...storage, declared, runtime, settings, ports, metrics: runtime.metrics };
}
