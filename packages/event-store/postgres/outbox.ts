import { pageEnd } from '@tradewind/chassis/postgres/page-end.ts';
import { restoreCommand, restoreEnvelope, type StoredEnvelope } from '@tradewind/messages/stored-envelope.ts';
import type { EventParts, OutboxLane, Outbox, OutboxRow } from '../outbox.ts';
import type { Database, Statement } from './database.ts';
import { HighWaterMark } from './high-water-mark.ts';

/**
 * The SQL condition that another relay holds the lease. A lease that lasts longer than `ttlMs` comes from a clock that
 * was ahead, and does not count.
 */
const HELD_BY_ANOTHER = `l.holder <> $2 and l.expires_at between clock_timestamp() and clock_timestamp() + $3 * interval '1 ms'`;

/**
 * The statement that acquires or renews a lease. A standby relay only reads: a conflict would lock the row, and the
 * leader would wait for that lock's commit.
 */
const LEAD = {
  name: 'lead',
  text: `
    insert into relay_leases as l (lane, holder, epoch, expires_at)
    select $1::text, $2::text, 1, clock_timestamp() + $3 * interval '1 ms'
    where not exists (select from relay_leases l where l.lane = $1 and ${HELD_BY_ANOTHER})
    on conflict (lane) do update set holder = excluded.holder, expires_at = excluded.expires_at,
      epoch = l.epoch + case when l.holder = excluded.holder then 0 else 1 end
    where not (${HELD_BY_ANOTHER})
    returning epoch`,
};

const LEASE_LEFT = {
  name: 'lease-left',
  text: `
    select (extract(epoch from expires_at - clock_timestamp()) * 1000)::float8 as ms
    from relay_leases where lane = $1 and holder <> $2 and isfinite(expires_at)`,
};

const YIELD = {
  name: 'yield',
  text: `update relay_leases set expires_at = '-infinity' where lane = $1 and holder = $2`,
};

/**
 * The statement that pins the number of partitions, and raises a stored one to `$2`. Its update makes it return the row of
 * a concurrent insert too.
 */
const PIN = {
  name: 'pin-partitions',
  text: `
    insert into pinned_partitions as p (partitions) values ($1)
    on conflict (single) do update set partitions = greatest(p.partitions, $2) returning partitions`,
};

const DEFAULT_PARTS = { name: 'default-parts', text: 'select parts from relay_mode' };

/**
 * Up to this many published events are noted in the array `relay_position.ahead` before the position itself is
 * advanced. Advancing it costs more than all the rest of the `STEP` statement.
 */
const MAX_LISTED = 64;

/**
 * Selects the unpublished events, as the SQL function `waiting_events` does, except the ids in `$4`. Calling that
 * function would double the cost of `STEP`. Each outbox row's event is looked up by its key: with a plain join, a plan
 * that was made for few events may read them all.
 */
const WAITING_EVENTS = `
  select distinct on (id) * from (
    (select o.id, true as has_row, e.stream, e.version, e.envelope, o.parts
      from outbox_log o cross join lateral (select * from events where position = o.id limit 1) e
      where o.id > $1 and o.id <> all($4) order by o.id limit $2)
    union all
    (select e.position, false, e.stream, e.version, e.envelope, (select parts from relay_mode where single)
      from events e
      where e.position > (select greatest($1, position) from relay where position is not null)
        and e.position not in (select unnest(ahead || $4) from relay)
        and not exists (select from published_ahead a where a.id = e.position offset 0)
      order by e.position limit $2)
  ) as waiting order by id, has_row desc limit $2`;

const WAITING_TASKS = `
  select id, exchange, routing_key, envelope from outbox_tasks where id > $1 and id <> all($4::bigint[]) order by id limit $2`;

/** Selects as many of the rows `waiting` as fill a page. */
const PAGE = `
  select * from waiting
  where id <= coalesce(${pageEnd({ rows: 'table waiting', key: 'id', size: 'octet_length(envelope::text)' })}, id)`;

/**
 * Removes published rows (`$4`) from the outbox and returns the next ones, in one round trip. The result has at least
 * one row, which says whether `$3` is still the lease's epoch. The lease row is locked, so that a removal and a change
 * of leader never overlap. The commit does not wait for the disk: if a crash undoes it, the rows are published again.
 * In a store that holds its topic, a scan closes the gaps that a backup may have, so that tools find all events in the log.
 */
const STEP: Record<OutboxLane, Statement> = {
  log: {
    name: 'step-log',
    text: `
      with lease as materialized (
        select set_config('synchronous_commit', 'off', true) from relay_leases where lane = 'log' and epoch = $3 for no key update),
      removed as (delete from outbox_log where id = any($4::bigint[]) and exists (select from lease)),
      listed as (
        update relay_position r set ahead = ahead || array(select position from events where position = any($4) and position > r.position)
        where single and position is not null and cardinality(ahead) + cardinality($4) <= ${MAX_LISTED} and exists (select from lease)
        returning 1),
      noted as materialized (select case when not exists (select from listed) then advance_position($4) end from lease),
      relay as materialized (select position, ahead from relay_position where single),
      waiting as materialized (${WAITING_EVENTS})
      select (select exists (select from noted)) as leads, rows.id::float8 as id, stream, version, envelope, parts
      from (select case when $3 is null and holds_log() then close_abandoned_gaps() end) one left join lateral (${PAGE}) as rows on true`,
  },
  tasks: {
    name: 'step-tasks',
    text: `
      with leader as materialized (
        select set_config('synchronous_commit', 'off', true) from relay_leases where lane = 'tasks' and epoch = $3 for share),
      removed as (delete from outbox_tasks where id = any($4::bigint[]) and exists (select from leader)),
      waiting as materialized (${WAITING_TASKS})
      select (select exists (select from leader)) as leads, rows.id::float8 as id, exchange, routing_key, envelope
      from (values (1)) one left join lateral (${PAGE}) as rows on true`,
  },
};

const age = (at: string) => `coalesce(extract(epoch from clock_timestamp() - ${at}) * 1000, 0)::float8`;
const FIRST_WAITING_AT =
  'coalesce((select at from outbox_log where id = w.first), (select at from events where position = w.first))';
const BACKLOG: Record<OutboxLane, Statement> = {
  log: {
    name: 'backlog-log',
    text: `
      select w.rows, ${age(FIRST_WAITING_AT)} as oldest
      from (select count(*)::int as rows, min(id) as first from waiting_events(0, null) id) w`,
  },
  tasks: { name: 'backlog-tasks', text: `select count(*)::int as rows, ${age('min(at)')} as oldest from outbox_tasks` },
};

type OutboxQueryRow =
  | { id: number; stream: string; version: number; envelope: StoredEnvelope; parts: EventParts | null }
  | { id: number; exchange: string; routing_key: string; envelope: StoredEnvelope };

/** Creates the `Outbox` adapter for one database. Rows of the log lane go to `topic`. */
export function postgresOutbox(database: Database, topic: string): Outbox {
  const steps = { log: new OutboxStatements(database, 'log'), tasks: new OutboxStatements(database, 'tasks') };
  const horizons = { log: new HighWaterMark(database, 'log'), tasks: new HighWaterMark(database, 'tasks') };
  return {
    async acquireLease(lane, holder, ttlMs) {
      const [row] = await database.query<{ epoch: number }>(LEAD, [lane, holder, ttlMs]);
      return row?.epoch;
    },
    leaseLeftMs: async (lane, asker) => (await database.query<{ ms: number }>(LEASE_LEFT, [lane, asker]))[0]?.ms,
    async releaseLease(lane, holder) {
      await database.query(YIELD, [lane, holder]);
    },
    scan: async (lane, floor, limit) => (await steps[lane].scan(floor, limit)).map((row) => outboxRow(row, topic)),
    highWaterMark: (lane) => horizons[lane].read(),
    removePublished: (lane, epoch, ids) => steps[lane].remove(epoch, ids),
    async pinPartitions(partitions, options) {
      const [row] = await database.query<{ partitions: number }>(PIN, [partitions, options?.raise ? partitions : 0]);
      return row?.partitions ?? partitions;
    },
    defaultParts: async () =>
      (await database.query<{ parts: EventParts | null }>(DEFAULT_PARTS))[0]?.parts ?? undefined,
    async backlog(lane) {
      const [row] = await database.query<{ rows: number; oldest: number }>(BACKLOG[lane]);
      return { rows: row?.rows ?? 0, oldestMs: Math.max(0, row?.oldest ?? 0) };
    },
  };
}

interface Removal {
  epoch: number | null;
  ids: number[];
  resolve(leads: boolean): void;
  reject(error: unknown): void;
}

const NO_REMOVAL: Removal = { epoch: null, ids: [], resolve: () => undefined, reject: () => undefined };

/** Runs the scans and deletes of one lane. A delete shares its statement with a scan that is called right after it. */
class OutboxStatements {
  readonly #database: Database;
  readonly #lane: OutboxLane;
  #removal = NO_REMOVAL;

  constructor(database: Database, lane: OutboxLane) {
    this.#database = database;
    this.#lane = lane;
  }

  scan(floor: number, limit: number): Promise<OutboxQueryRow[]> {
    return this.#step(floor, limit);
  }

  remove(epoch: number, ids: number[]): Promise<boolean> {
    if (this.#removal !== NO_REMOVAL) this.#removeAlone();
    return new Promise((resolve, reject) => {
      const removal = { epoch, ids, resolve, reject };
      this.#removal = removal;
      queueMicrotask(() => {
        if (this.#removal === removal) this.#removeAlone();
      });
    });
  }

  #removeAlone(): void {
    this.#step(0, 0).catch(() => undefined); // The error can be ignored here, since `remove` rejects with it too.
  }

  async #step(floor: number, limit: number): Promise<OutboxQueryRow[]> {
    const { epoch, ids, resolve, reject } = this.#removal;
    this.#removal = NO_REMOVAL;
    try {
      const rows = await this.#database.query<{ leads: boolean } & (OutboxQueryRow | { id: null })>(STEP[this.#lane], [
        floor,
        limit,
        epoch,
        ids,
      ]);
      resolve(rows.some(({ leads }) => leads));
      return rows.filter((row) => row.id !== null);
    } catch (error) {
      reject(error);
      throw error;
    }
  }
}

function outboxRow(row: OutboxQueryRow, topic: string): OutboxRow {
  if ('exchange' in row) {
    const envelope = restoreCommand(row.envelope);
    return { id: row.id, lane: 'tasks', exchange: row.exchange, routingKey: row.routing_key, envelope };
  }
  const envelope = restoreEnvelope(row.envelope, row.stream, row.version);
  const { id, parts } = row;
  return { id, lane: 'log', topic, key: envelope.partitionkey, envelope, ...(parts && { parts }) };
}
