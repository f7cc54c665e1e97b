import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import type { Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import { openBroadcast } from '@tradewind/chassis/postgres/wakeup-broadcast.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { groupChannel, GroupMember, wakeReaders, type GroupRuntime } from '../group/member.ts';
import type { PartitionEnd } from '../group/store.ts';
import type { PlacedRecord } from '../message.ts';
import { spreadOver } from '../partition-count.ts';
import type { Log } from '../port.ts';
import { connectLogDatabase } from './database.ts';
import { postgresLogFeatures } from './features.ts';
import { evictMembers, postgresGroupStore } from './group-store.ts';
import { LogHints } from './hints.ts';
import { postgresHolding, type Holding } from './holding.ts';
import { migrate } from './migrate.ts';
import { pendingWorkOfLog } from './pending-work.ts';
import { postgresPositions } from './positions.ts';
import { PostgresPublisher } from './publisher.ts';
import { PostgresReader } from './reader.ts';
import { RecentRecords } from './recent-records.ts';
import { startRetention } from './retention.ts';
import { Stores } from './stores.ts';
import { TopicCache } from './topics.ts';

export interface PostgresLogOptions {
  /** Connection string; PostgreSQL 17 or later. The log has a schema of its own and keeps three connections. */
  url: string;
  clock: Clock;
  random: Random;
  wakeup: Wakeup;
  logger?: Logger;
  /** A member without a heartbeat for this long loses its partitions. Default 6 s. */
  leaseMs?: number;
  /** The polling interval when no wakeup arrives. Default 250 ms. */
  pollMs?: number;
  /** Under steady traffic, the least time between two fetches of a subscription without `gatherMs`. Default 2 ms. */
  lingerMs?: number;
  /** How often expired records are deleted. Default 60 s. */
  retentionEveryMs?: number;
  watch?: WatchConnections | undefined;
  /** The beginning of the ids of this process's members, by which another process can evict them. */
  holder?: string;
  /** On a shared pool, the conditions of each statement. */
  preconditions?: Precondition[];
}

export interface PostgresLog extends Log, Holding {
  /**
   * Tells the readers of a topic of the records that its store has just committed.
   * @param hasClaimed whether the commit has claimed a command, so that a worker's answer may follow at once. One hint,
   * fetch and commit of a view then serve both.
   */
  announce(topic: string, records: PlacedRecord[], hasClaimed?: boolean): void;
  /** Frees the partitions of each `holder` but these, without waiting for their leases to expire. */
  evictAllBut(present: string[]): Promise<void>;
  /** Describes the work of this process's readers. @param stores the URLs of the event stores that may hold a topic */
  pendingWork(stores: string[]): PendingWork;
}

const CHANNEL = 'tradewind_log';
/** By this time after a commit, another that it has overtaken has nearly always ended. */
const OVERTAKEN_MS = 50;
/** Records that are not urgent wait this long for the commit that follows theirs. */
const FOLLOWED_MS = 30;

/**
 * Opens a durable log on PostgreSQL, which needs no broker.
 * @throws CodedError `log-unavailable` when the server does not answer.
 */
export async function openPostgresLog(options: PostgresLogOptions): Promise<PostgresLog> {
  const {
    url,
    clock,
    random,
    logger,
    watch,
    preconditions,
    leaseMs = 6_000,
    pollMs = 250,
    lingerMs = 2,
    retentionEveryMs = 60_000,
  } = options;
  await migrate(url);
  const migrations = new MigrationWatch('log_migrations', () => migrate(url));
  const durable = connectLogDatabase(url, { durable: true, watch, preconditions, migrations });
  const quick = connectLogDatabase(url, { durable: false, watch, preconditions, migrations });
  const recent = new RecentRecords(clock);
  const hints = new LogHints(options.wakeup, (names) => notices.send(names));
  const onWakeup = (hint: string) => hints.receive(hint, (channel) => recent.forget(channel));
  const notices = await openBroadcast({ url, channel: CHANNEL, clock, onWakeup });
  const wakeup = hints.wakeupFor();
  const topics = new TopicCache(durable);
  const stores = new Stores(url, (own) =>
    connectLogDatabase(own, { durable: false, isStore: true, watch, preconditions }),
  );
  const reader = new PostgresReader(quick, topics, stores);
  const { ends, lag, groups, seek, truncate, noteEnds } = postgresPositions(durable, topics, leaseMs, stores);
  const publisher = new PostgresPublisher(durable, (topic, records) => recent.add(topic, records));
  const members = new Map<GroupMember, string[]>();
  const runtime: GroupRuntime = {
    store: postgresGroupStore({
      durable,
      quick,
      topics,
      reader,
      recent,
      sharesHeartbeats: clock.scheduling !== undefined,
    }),
    clock,
    logger,
    wakeup,
    leaseMs,
    pollMs,
    lingerMs,
    onFetched: (records) => members.forEach((_, member) => member.offer(records)),
  };
  const retention = startRetention({ database: quick, clock, logger, everyMs: retentionEveryMs });
  const readers = { url, lag, ...describeMembers(members) };
  return {
    features: postgresLogFeatures,
    ensureTopics: (specs) => topics.ensure(specs),
    async publish(topic, messages, spread) {
      const stored = await topics.find(topic);
      const given = await publisher.publish(stored, messages, spreadOver(topic, stored.partitionIds.length, spread));
      wakeReaders(wakeup, topic, given);
      return given;
    },
    async subscribe(subscription, handle) {
      recent.watch(subscription.topics);
      if (subscription.from === 'end') for (const topic of subscription.topics) await noteEnds(topic);
      const id = options.holder === undefined ? random.id() : `${options.holder}:${random.id()}`;
      const member = new GroupMember({ ...runtime, wakeup: hints.wakeupFor(subscription) }, id, subscription, handle);
      await member.start(subscription.from ?? 'beginning');
      members.set(member, subscription.topics);
      return member;
    },
    async read(topic, partition, ...[from, limit, maxBytes]) {
      const [fetched] = await reader.fetch([{ topic, partition, from, limit, maxBytes }]);
      return fetched?.records ?? [];
    },
    ...{ ends, lag, groups, seek, truncate },
    ...postgresHolding(durable, topics, stores),
    announce: createAnnouncer(recent, hints, clock),
    async evictAllBut(present) {
      for (const group of await evictMembers(quick, present)) wakeup.wake(groupChannel(group));
    },
    pendingWork: (urls) => pendingWorkOfLog(readers, urls),
    async close() {
      await Promise.all([...members.keys()].map((member) => member.stop()));
      await retention.stop();
      await Promise.all([notices.close(), durable.close(), quick.close(), stores.close()]);
    },
  };
}

/** @param members the members in this process, with their topics */
function describeMembers(members: Map<GroupMember, string[]>) {
  return {
    groups: () => [...members.keys()].flatMap(({ group }) => group ?? []),
    topicsOf: (name: string) => [...members].flatMap(([{ group }, read]) => (group === name ? read : [])),
    noteEnd: (name: string, end: PartitionEnd) =>
      members.forEach((_, member) => member.group === name && member.noteEnd(end)),
  };
}

/** A record that has overtaken an open commit is announced twice, since its readers may not find it the first time. */
function createAnnouncer(recent: RecentRecords, hints: LogHints, clock: Clock): PostgresLog['announce'] {
  return (topic, records, hasClaimed) => {
    recent.add(topic, records);
    hints.announce(topic, records, hasClaimed);
    if (hasClaimed) clock.after(FOLLOWED_MS, () => hints.flush());
    const early = records.filter(({ gap }) => gap !== undefined);
    if (early.length > 0) clock.after(OVERTAKEN_MS, () => hints.announce(topic, early));
  };
}
