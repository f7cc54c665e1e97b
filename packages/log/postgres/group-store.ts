import { PreconditionFailed } from '@tradewind/chassis/postgres/shared/preface.ts';
import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import type {
  PartitionHolder,
  GroupStore,
  GroupView,
  Lease,
  Membership,
  TopicPartition,
  AcquiredLease,
} from '../group/store.ts';
import type { LogDatabase } from './database.ts';
import type { PostgresReader } from './reader.ts';
import type { RecentRecords } from './recent-records.ts';
import type { TopicCache } from './topics.ts';

const JOIN = {
  name: 'log-join',
  text: `
  insert into log.leases (group_name, partition_id, position)
  select $1, partition_id, case when $3 then next_offset else first_offset end
  from log.partitions where topic_id = any ($2) order by partition_id on conflict do nothing`,
};
/** The groups are locked in the same order as by `COMMIT`. */
const BEAT = {
  name: 'log-beat',
  text: `
  select n, log.beat("group", member, topics, "ttlMs")
  from json_to_recordset($1) as beat (n int, "group" text, member text, topics int[], "ttlMs" int) order by "group"`,
};
const MAX_SHARED_HEARTBEATS = 200;
const TAKE = {
  name: 'log-take',
  text: `
  with free as materialized (
    select partition_id from log.leases
    where group_name = $1 and partition_id = any ($3) and (holder is null or holder = $2 or not log.lasts(expires_at, $4))
    order by partition_id for update)
  update log.leases l
  set holder = $2, epoch = epoch + 1, expires_at = clock_timestamp() + $4::int * interval '1 millisecond'
  from free where l.group_name = $1 and l.partition_id = free.partition_id
  returning l.partition_id, l.epoch, l.position`,
};
const COMMIT = {
  name: 'log-commit',
  text: `
  with held as materialized (
    select l.group_name, l.partition_id, wanted.next, wanted.n
    from unnest($1::text[], $2::int[], $3::text[], $4::bigint[], $5::bigint[]) with ordinality as wanted (group_name, partition_id, holder, epoch, next, n)
    join log.leases l on l.group_name = wanted.group_name and l.partition_id = wanted.partition_id
      and l.holder = wanted.holder and l.epoch = wanted.epoch
    order by l.group_name, l.partition_id for update of l)
  update log.leases l set position = held.next from held
  where l.group_name = held.group_name and l.partition_id = held.partition_id
  returning held.n`,
};
const RELEASE = {
  name: 'log-release',
  text: `
  update log.leases set holder = null, expires_at = null
  where group_name = $1 and partition_id = $2 and holder = $3 and epoch = $4`,
};
const LEAVE = {
  name: 'log-leave',
  text: `
  with gone as (delete from log.members where group_name = $1 and member_id = $2),
  held as materialized (
    select partition_id from log.leases where group_name = $1 and holder = $2 order by partition_id for update)
  update log.leases l set holder = null, expires_at = null from held
  where l.group_name = $1 and l.partition_id = held.partition_id`,
};

/** The id of a member begins with the name of its process and a colon, if that process has a name. */
const isOfAbsent = (id: string) => `strpos(${id}, ':') > 0 and split_part(${id}, ':', 1) <> all($1::text[])`;
const EVICT = {
  name: 'log-evict',
  text: `
  with gone as (delete from log.members where ${isOfAbsent('member_id')}),
  held as materialized (
    select group_name, partition_id from log.leases where ${isOfAbsent('holder')} order by group_name, partition_id for update)
  update log.leases l set holder = null, expires_at = null from held
  where l.group_name = held.group_name and l.partition_id = held.partition_id returning l.group_name`,
};

/**
 * Ends the memberships and leases of all named processes but these.
 * @returns the groups in which partitions have become free
 */
export async function evictMembers(database: LogDatabase, present: string[]): Promise<Set<string>> {
  return new Set((await database.rows(EVICT, [present])).map(([group]) => String(group)));
}

interface GroupStorage {
  durable: LogDatabase;
  quick: LogDatabase;
  topics: TopicCache;
  reader: PostgresReader;
  recent: Pick<RecentRecords, 'read'>;
  /** Whether heartbeats at the same moment share a statement. Two members of one group could then lock each other. */
  sharesHeartbeats?: boolean;
}

/** Creates a store of consumer groups in PostgreSQL: leases expire by the server's clock. */
export function postgresGroupStore({
  durable,
  quick,
  topics,
  reader,
  recent,
  sharesHeartbeats,
}: GroupStorage): GroupStore {
  const beats = new Batcher({
    send: (batch: Heartbeat[]) => sendHeartbeats(quick, batch),
    weigh: () => 1,
    maxWeight: MAX_SHARED_HEARTBEATS,
  });
  const commits = new Batcher<PendingCommit, boolean>({
    send: (batch) =>
      commitPositions(quick, topics, batch).catch((error: unknown) => {
        // This process may no longer write to the log, so its leases are as good as lost, and no retry must delay its stop.
        if (error instanceof Error && error.cause instanceof PreconditionFailed) return batch.map(() => false);
        throw error;
      }),
    weigh: () => 1,
    maxWeight: 100,
  });
  return {
    async join({ group, topics: names }, from) {
      const ids = (await topics.findAll(names)).map((topic) => topic.id);
      await durable.rows(JOIN, [group, ids, from === 'end']);
    },
    async heartbeat({ group, member, topics: names }, ttlMs) {
      const ids = (await topics.findAll(names)).map((topic) => topic.id);
      const beat = { group, member, topics: ids, ttlMs };
      const [view] = sharesHeartbeats ? [await beats.add(beat)] : await sendHeartbeats(quick, [beat]);
      return toGroupView(topics, view as GroupViewRow);
    },
    acquire: (membership, partitions, ttlMs) => acquireLeases({ quick, topics }, membership, partitions, ttlMs),
    commit: (lease, next) => commits.add({ lease, next }),
    async release(leases) {
      for (const lease of leases)
        await quick.rows(RELEASE, [lease.group, await topics.partitionId(lease), lease.member, lease.epoch]);
    },
    async leave({ group, member }) {
      await quick.rows(LEAVE, [group, member]);
    },
    async fetch(wanted) {
      const kept = wanted.map((each) => recent.read(each));
      const missing = wanted.filter((_, at) => !kept[at]);
      const fetched = missing.length > 0 ? await reader.fetch(missing) : [];
      return kept.flatMap((each) => each ?? fetched.splice(0, 1));
    },
  };
}

interface GroupViewRow {
  members: [member: string, topics: number[]][];
  claims: [partition: number, epoch: number, holder: string | null][];
}

interface Heartbeat {
  group: string;
  member: string;
  topics: number[];
  ttlMs: number;
}

async function sendHeartbeats(quick: LogDatabase, batch: Heartbeat[]): Promise<GroupViewRow[]> {
  const rows = await quick.rows(BEAT, [JSON.stringify(batch.map((beat, n) => ({ ...beat, n })))]);
  return rows.toSorted(([a], [b]) => Number(a) - Number(b)).map(([, view]) => view as GroupViewRow);
}

async function toGroupView(topics: TopicCache, { members, claims }: GroupViewRow): Promise<GroupView> {
  await topics.load(
    members.flatMap(([, ids]) => ids),
    claims.map(([id]) => id),
  );
  return {
    members: members.map(([member, ids]) => ({ member, topics: ids.map((id) => topics.topicName(id)) })),
    claims: claims.map(([id, epoch, holder]): PartitionHolder => ({
      ...topics.partition(id),
      epoch,
      ...(holder === null ? {} : { holder }),
    })),
  };
}

async function acquireLeases(
  { quick, topics }: Pick<GroupStorage, 'quick' | 'topics'>,
  { group, member }: Membership,
  partitions: TopicPartition[],
  ttlMs: number,
): Promise<AcquiredLease[]> {
  const ids = await Promise.all(partitions.map((each) => topics.partitionId(each)));
  const rows = (await quick.rows(TAKE, [group, member, ids, ttlMs])) as [number, string, string][];
  return rows.map(([id, epoch, position]) => ({
    lease: { group, member, ...topics.partition(id), epoch: Number(epoch) },
    position: Number(position),
  }));
}

interface PendingCommit {
  lease: Lease;
  next: number;
}

async function commitPositions(quick: LogDatabase, topics: TopicCache, batch: PendingCommit[]): Promise<boolean[]> {
  const ids = await Promise.all(batch.map(({ lease }) => topics.partitionId(lease)));
  const rows = await quick.rows(COMMIT, [
    batch.map(({ lease }) => lease.group),
    ids,
    batch.map(({ lease }) => lease.member),
    batch.map(({ lease }) => lease.epoch),
    batch.map(({ next }) => next),
  ]);
  const done = new Set(rows.map(([n]) => Number(n) - 1));
  return batch.map((_, n) => done.has(n));
}
