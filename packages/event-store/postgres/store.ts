import type { Clock } from '@tradewind/chassis/clock.ts';
import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import { databaseOf } from '@tradewind/chassis/postgres/hosts.ts';
import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import type { FindWork, FoundWork, PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import type { Broadcast } from '@tradewind/chassis/postgres/shared/pool.ts';
import { openBroadcast } from '@tradewind/chassis/postgres/wakeup-broadcast.ts';
import type { Tracer } from '@tradewind/chassis/tracer.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { PlacedRecord } from '@tradewind/log/message.ts';
import type { QueuesInCommit } from '@tradewind/tasks/postgres/claims.ts';
import { createCommitHints } from '../commit-hints.ts';
import type { Continuity } from '../continuity/port.ts';
import { outboxChannel, type Outbox, type OutboxLane } from '../outbox.ts';
import type { EventStore } from '../port.ts';
import { RelayNotices } from '../relay/notices.ts';
import { Appender } from './append.ts';
import { postgresBacklogs } from './backlog.ts';
import { connect, type Database } from './database.ts';
import { toStoreError } from './errors.ts';
import { findSettledEnd } from './high-water-mark.ts';
import { postgresLogHolder, type LogHolder } from './hold-log.ts';
import { trackLeadership } from './leadership.ts';
import { migrate as migrateStore } from './migrate.ts';
import { postgresOutbox } from './outbox.ts';
import { pendingWorkOfStore } from './pending-work.ts';
import { pruneTable } from './prune.ts';
import { listNewestStreams } from './newest-streams.ts';
import { findMentions, listLevels, listStreams, readAll, saveSnapshot } from './read.ts';
import { postgresRemoval } from './removal.ts';
import { PostgresResponses } from './responses.ts';
import { ScanFloor } from './scan-floor.ts';
import { shareReads } from './shared-reads.ts';
import { takeBack } from './take-back.ts';
import { postgresTimers } from './timers.ts';
import { traceAppend } from './trace-append.ts';
import { WriteHealth } from './write-health.ts';

export interface PostgresEventStoreOptions {
  url: string;
  /** Topic of the log that this store's events go to. */
  topic: string;
  /** The store's name, from which the `outboxChannel`s for waking its relays are derived. */
  name: string;
  clock: Clock;
  wakeup?: Wakeup;
  /** Connections for appends, default 2; one more serves everything else. */
  connections?: number;
  /** How many appends share a statement and a commit, at most. Default 64. */
  groupSize?: number;
  /** Exchange hints about new outbox rows with other processes, over one more connection. Default true. */
  notify?: boolean;
  tracer?: Tracer | undefined;
  watch?: WatchConnections | undefined;
  /** Migrates the database, for a service that adds its own tables. Default: only the store's tables. */
  migrate?: (url: string) => Promise<void>;
  /** The work queues, if they are in the same database. A commit then puts its commands into them, and not into the outbox. */
  queues?: QueuesInCommit | undefined;
  /**
   * Called with the new records after each commit, if the store holds its topic.
   * @param hasClaimed whether the commit has claimed a command for a worker of this process
   */
  onPlaced?(records: PlacedRecord[], hasClaimed?: boolean): void;
}

const CHANNEL = 'tradewind_outbox';

/**
 * Opens the store of one service in its own database, and migrates its tables first.
 * @throws CodedError `store-unavailable`
 */
export async function openPostgresEventStore(options: PostgresEventStoreOptions): Promise<
  EventStore &
    Outbox & {
      continuity: Continuity;
      holder: LogHolder;
      /** Passes hints to the `wakeup` of the other processes that have this store open, if it notifies. */
      replicas: Pick<Broadcast, 'send'> | undefined;
      pendingWork: PendingWork & { findWork: FindWork };
    }
> {
  const { url, clock, wakeup, connections = 2, notify = true, migrate = migrateStore } = options;
  await migrate(url).catch((error: unknown) => {
    throw toStoreError(error);
  });
  const migrations = new MigrationWatch('event_store_migrations', () => migrate(url));
  const database = connect(url, connections + 1, options.watch, migrations);
  let broadcast: Broadcast | undefined;
  const relay = new RelayNotices(clock, wakeup, (name) => broadcast?.send([name]));
  if (notify)
    broadcast = await openBroadcast({ url, channel: CHANNEL, clock, onWakeup: (name) => relay.receive(name) });
  const notices = { relay, close: async () => (relay.stop(), broadcast?.close()) };
  const timersFloor = new ScanFloor(clock);
  const bind = (run: string) => createStore(database.bind(run), notices, timersFloor, options);
  const { identify, advancePositions } = database;
  const store = createStore(database, notices, timersFloor, options);
  return {
    ...store,
    continuity: { identify, advancePositions, bind },
    replicas: broadcast,
    holder: postgresLogHolder(url, database, store),
    pendingWork: {
      ...pendingWorkOfStore(url, clock, timersFloor),
      findWork: async ({ found, values }) =>
        (
          await database.query<{ found: FoundWork[] }>({ name: 'find-work', text: `select ${found} as found` }, values)
        )[0]?.found ?? [],
    },
  };
}

/** Creates a store on open connections. It shares only the floor of the timers with other stores on the same connections. */
function createStore(
  database: Database,
  notices: { relay: RelayNotices; close(): Promise<void> },
  timersFloor: ScanFloor,
  {
    url,
    topic,
    name,
    clock,
    wakeup,
    tracer,
    queues,
    onPlaced,
    connections = 2,
    groupSize = 64,
  }: PostgresEventStoreOptions,
): EventStore & Outbox {
  const leadership = trackLeadership(postgresOutbox(database, topic));
  const onRelayWoken = (lane: OutboxLane): void => {
    if (!leadership.leads(lane)) notices.relay.tell(outboxChannel(name, lane));
  };
  const hints = createCommitHints({ name, clock, wakeup, onRelayWoken });
  const appender = new Appender({
    database,
    clock,
    width: connections,
    size: groupSize,
    committed: hints.wakeRelay,
    committedUnawaited: hints.wakeRelayLater,
    placed: (records, hasClaimed) => (hints.wakeService(), onPlaced?.(records, hasClaimed)),
    timed(firstDueAt) {
      if (firstDueAt <= clock.now()) timersFloor.lowerTo(firstDueAt);
      hints.wakeTimers(firstDueAt);
    },
    queues,
  });
  const responses = new PostgresResponses(database, clock);
  const health = new WriteHealth();
  const append = responses.marking((writes, effects = {}) => health.watch(appender.append(writes, effects)));
  return {
    append: tracer ? traceAppend(append, tracer, databaseOf(url)) : append,
    ...shareReads(database),
    findResponse: (scope, key) => responses.find(scope, key),
    takeBack: (batch) => takeBack(database, batch, clock.now()).finally(() => timersFloor.lowerTo(-Infinity)),
    saveSnapshot: (stream, snapshot) => saveSnapshot(database, stream, snapshot),
    listNewestStreams: (prefix, before, limit) => listNewestStreams(database, prefix, before, limit),
    listStreams: (prefix, after, limit) => listStreams(database, prefix, after, limit),
    listLevels: (prefix, after, limit, options) => listLevels(database, { prefix, after, limit, ...options }),
    readAll: readerOf(database, clock),
    findMentions: (values, after, limit) => findMentions(database, values, after, limit),
    ...postgresTimers(database, clock, timersFloor),
    ...leadership.outbox,
    async scan(lane, floor, limit) {
      const rows = await leadership.outbox.scan(lane, floor, limit);
      if (leadership.leads(lane)) notices.relay.noteScan(outboxChannel(name, lane), rows);
      return rows;
    },
    ...postgresRemoval(database, () => hints.wakeRelay('log')),
    ...postgresBacklogs(database),
    ...upkeep(database, responses),
    ping: () => health.check(database),
    async close() {
      await Promise.all([notices.close(), database.close()]);
    },
  };
}

function readerOf(database: Database, clock: Clock): EventStore['readAll'] {
  return async (after, limit, { inBackground = false } = {}) => {
    const end = await findSettledEnd(database, clock, after, inBackground ? undefined : 30_000);
    return end === undefined ? [] : readAll(database, after, limit, end);
  };
}

function upkeep(database: Database, responses: PostgresResponses): Pick<EventStore, 'prune'> {
  return {
    async prune(before) {
      await pruneTable(database, 'inbox', before.inbox);
      responses.forget();
      await pruneTable(database, 'answers', before.answers);
    },
  };
}
