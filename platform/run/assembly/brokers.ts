import { watchConnections } from '@tradewind/chassis/connections.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import type { ProcessPorts } from '@tradewind/host/build-process.ts';
import { LOG_POLL_MS } from '@tradewind/host/process-form.ts';
import { retryUntilOpen } from '@tradewind/host/startup-retry.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import type { Registry } from 'prom-client';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import type { AmongOthers } from './among-others.ts';

interface BrokersOptions extends ProcessPorts {
  databases: Record<string, string>;
  logger: Logger;
  metrics: Registry;
  amongOthers?: AmongOthers;
}

export type Brokers = Awaited<ReturnType<typeof openBrokers>>;

/** Opens the log and the work queue, which all services of the process share. */
export async function openBrokers(
  { databases, clock, logger, metrics, wakeup, amongOthers: others }: BrokersOptions,
  cleanup: AsyncDisposableStack,
) {
  // On one database the adapters share a pool, which has its own metrics.
  const watch = others ? undefined : watchConnections(metrics);
  const options = { url: requireDatabaseUrl(databases, 'brokers'), clock, random, wakeup, logger, watch };
  const open = async <Adapter extends { close(): Promise<void> }>(attempt: () => Promise<Adapter>) => {
    const adapter = await (others ? retryUntilOpen('PostgreSQL', attempt, others.retryWindow) : attempt());
    cleanup.defer(() => adapter.close());
    return adapter;
  };
  const ofLog = others && { holder: others.replicas.holder, preconditions: [others.sameRun] };
  const log = await open(() => openPostgresLog({ ...options, ...ofLog, pollMs: LOG_POLL_MS }));
  const tasks = await open(() => openPostgresTasks({ ...options, notify: others !== undefined }));
  return { log, tasks };
}
