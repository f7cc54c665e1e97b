import type { Clock } from '@tradewind/chassis/clock.ts';
import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import { openBroadcast } from '@tradewind/chassis/postgres/wakeup-broadcast.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { Tasks, TasksFeatures } from '../port.ts';
import { deadCountsIn } from '../dead-counts.ts';
import { SiftedLetters } from '../sift.ts';
import { queueChannel } from '../topology.ts';
import { Claims, type QueuesInCommit } from './claims.ts';
import { PostgresConsumers } from './consumers.ts';
import { openTasksDatabase } from './database.ts';
import {
  discardDeadLetters,
  insertDeadLetter,
  selectDeadLetters,
  selectQueueDepths,
  redriveDeadLetters,
} from './dead-letters.ts';
import { migrateTasks } from './migrate.ts';
import { pendingWorkOfTasks } from './pending-work.ts';
import { PostgresTaskPublisher } from './publisher.ts';
import { SessionKeeper } from './session.ts';
import { FetchLoop } from './fetch-loop.ts';
import { TopologyCache } from './topology-cache.ts';

export interface PostgresTasksOptions {
  /** Connection string; PostgreSQL 17 or later. The queues have a schema of their own. */
  url: string;
  clock: Clock;
  random: Random;
  /** Wakeups within this process, on `queue:NAME`. */
  wakeup: Wakeup;
  logger?: Logger;
  /** A process without a heartbeat for this long counts as dead, and its messages are redelivered. Default 5 s. */
  sessionMs?: number;
  /** The polling interval of a queue when no wakeup arrives. Default 250 ms. */
  pollMs?: number;
  /** Under light load, how long a fetch waits for more messages to arrive. Default 2 ms. */
  lingerMs?: number;
  /** How long the outcome of a delivery waits to be written together with others, or with a fetch. Default 25 ms. */
  settleMs?: number;
  /** Whether to exchange wakeups with other processes, over one more connection. Default true. */
  notify?: boolean;
  watch?: WatchConnections | undefined;
}

export interface PostgresTasks extends Tasks {
  /** Lets an event store in the same database queue and claim commands in its commits. */
  inCommit: QueuesInCommit;
  pendingWork: PendingWork;
}

const DEFAULTS = { sessionMs: 5_000, pollMs: 250, lingerMs: 2, settleMs: 25, notify: true };
/** The channel on which processes tell each other the names of queues that have messages. */
export const TASKS_CHANNEL = 'tradewind_tasks';
/** The size of the pool: one connection publishes, one fetches and settles, and all else is rare. */
const CONNECTIONS = 2;

export const postgresTasksFeatures: TasksFeatures = {
  adapter: 'postgres',
  durable: true,
  processes: true,
  retryKeepsOrder: true,
  wholeBatches: true,
  exactDepths: true,
};

/**
 * Opens durable work queues on PostgreSQL, which need no broker.
 * @throws CodedError `tasks-unavailable` when the server does not answer.
 */
export async function openPostgresTasks(options: PostgresTasksOptions): Promise<PostgresTasks> {
  const { url, clock, random, wakeup, logger, sessionMs, pollMs, lingerMs, settleMs, notify } = {
    ...DEFAULTS,
    ...options,
  };
  await migrateTasks(url);
  const database = openTasksDatabase(url, CONNECTIONS, options.watch);
  const topologies = new TopologyCache(database);
  const broadcast = notify
    ? await openBroadcast({ url, channel: TASKS_CHANNEL, clock, onWakeup: (queue) => wakeup.wake(queueChannel(queue)) })
    : undefined;
  const wakeConsumers = (queues: Iterable<string>): void => {
    for (const queue of queues) wakeup.wake(queueChannel(queue));
    broadcast?.send(queues);
  };
  const sessionKeeper: SessionKeeper = new SessionKeeper({
    database,
    clock,
    sessionMs,
    onRelease: wakeConsumers,
    ...(logger && { logger }),
    onBegin: (session) => consumers.declareTemporary(session),
    withDoneClaims: (session, send) => fetchLoop.withDoneClaims(session, send),
  });
  const fetchLoop: FetchLoop = new FetchLoop({
    database,
    clock,
    sessionKeeper,
    topologies,
    pollMs,
    lingerMs,
    settleMs,
    doneClaimsMs: sessionMs / 2,
    onReleased: wakeConsumers,
    ...(logger && { logger }),
  });
  const publisher = new PostgresTaskPublisher({ database, topologies, fetchLoop, onPublished: wakeConsumers });
  const consumers = new PostgresConsumers({
    random,
    wakeup,
    sessionKeeper,
    fetchLoop,
    topologies,
    timeoutMs: sessionMs,
    ...(logger && { logger }),
  });
  const close = async (): Promise<void> => {
    await consumers.close();
    fetchLoop.close();
    await sessionKeeper.end();
    await Promise.all([broadcast?.close(), database.close()]);
  };
  let closing: Promise<void> | undefined;
  return {
    features: postgresTasksFeatures,
    pendingWork: pendingWorkOfTasks(url),
    declare: (topology) => consumers.declare(topology),
    publish: (messages) => publisher.publish(messages),
    inCommit: new Claims({ url, wakeup, topologies, fetchLoop, onPublished: wakeConsumers }),
    delayOf: (queue) => fetchLoop.consumed(queue)?.delayMs ?? Infinity,
    consume: (queue, { prefetch }, handle) => consumers.consume(queue, prefetch, handle),
    depths: () => selectQueueDepths(database),
    countDeadLetters: async (queues) => deadCountsIn(await selectQueueDepths(database), queues),
    deadLetters: (queue, limit, sift) => selectDeadLetters(database, topologies, queue, new SiftedLetters(limit, sift)),
    addDeadLetter: (queue, letter) => insertDeadLetter(database, topologies, queue, letter),
    async redrive(queue, ids) {
      const count = await redriveDeadLetters(database, topologies, queue, ids);
      if (count > 0) wakeConsumers([queue]);
      return count;
    },
    discard: (queue, ids) => discardDeadLetters(database, topologies, queue, ids),
    close: () => (closing ??= close()),
  };
}
