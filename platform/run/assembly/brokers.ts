import type { Clock } from '@tradewind/chassis/clock.ts';
import { watchConnections } from '@tradewind/chassis/connections.ts';
import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import { countCommits } from '@tradewind/core/commands/runtime/shared-commits/metrics.ts';
import { SharedCommits } from '@tradewind/core/commands/runtime/shared-commits/shared-commits.ts';
import { retryUntilOpen } from '@tradewind/host/startup-retry.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import type { Registry } from 'prom-client';
import type { Closing } from '../os/close-all.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import type { AmongOthers } from './among-others.ts';

/** The readers of the log are woken for each record, so their polls only make up for a wakeup that was lost. */
const LOG_POLL_MS = 1_000;

interface BrokersOptions {
  databases: Record<string, string>;
  clock: Clock;
  logger: Logger;
  metrics: Registry;
  /** Ends a rest. It is called for each wakeup of the brokers and the stores. */
  stir(): void;
  amongOthers?: AmongOthers;
}

/** Opens the log, the work queue and the wakeups, which all services of the process share. */
export async function openBrokers(
  { databases, clock, logger, metrics, stir, amongOthers: others }: BrokersOptions,
  closing: Closing,
) {
  const local = localWakeup();
  const wakeup: Wakeup = { listen: local.listen, wake: (channel) => (stir(), local.wake(channel)) };
  // On one database the adapters share a pool, which has its own metrics.
  const watch = others ? undefined : watchConnections(metrics);
  const options = { url: requireDatabaseUrl(databases, 'brokers'), clock, random, wakeup, logger, watch };
  const open = async <Adapter extends { close(): Promise<void> }>(attempt: () => Promise<Adapter>) => {
    const adapter = await (others ? retryUntilOpen('PostgreSQL', attempt, others.retryWindow) : attempt());
    closing.push(() => adapter.close());
    return adapter;
  };
  const ofLog = others && { holder: others.holder, preconditions: [others.sameRun] };
  const log = await open(() => openPostgresLog({ ...options, ...ofLog, pollMs: LOG_POLL_MS }));
  // Services that this process ran before may have been unable to leave their groups.
  if (others) await log.evict(others.holder);
  const tasks = await open(() => openPostgresTasks({ ...options, notify: others !== undefined }));
  const sharedCommits = others?.sharesCommits ? new SharedCommits(clock, countCommits(metrics)) : undefined;
  return { log, tasks, sharedCommits, wakeup: others?.share(wakeup, closing) ?? new SharedWakeup(wakeup, clock) };
}
