import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import { pageEnd } from '@tradewind/chassis/postgres/page-end.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { restoreEnvelope, selectAttribute, type StoredEnvelope } from '@tradewind/messages/stored-envelope.ts';
import type { Level, Snapshot, LoadedStream, StreamRead } from '../port.ts';
import { storableJson } from '../storable.ts';
import type { Database } from './database.ts';
import { selectIfBuilt, VALUES } from './search-indexes.ts';

const EVENT_BYTES = 'octet_length(envelope::text)';
/** A load of up to this many events is not measured, which spares the usual load a second scan. */
const FEW_EVENTS = 8;
const KNOWN_VERSION = 'coalesce(w.after, n.version, 0)';
const END_OF_LOAD = pageEnd({
  rows: `select version, envelope from events where stream = w.stream and version > ${KNOWN_VERSION} order by version`,
  key: 'version',
  size: EVENT_BYTES,
  bytes: 'w.bytes',
});

/**
 * The statement that loads streams, each up to its `bytes` if it has any. It returns one row for each event, or one for
 * an empty stream; a stream's first row has its snapshot.
 */
const LOAD = {
  name: 'load',
  text: `
    select w.k::int - 1 as k, coalesce(h.version, 0) as head, n.version as snapshot_version,
      case when e.version is null or e.version = n.version + 1 then n.state end as state,
      e.version, e.envelope,
      case when h.version is null then (select true from tombstones where digest = tombstone_of(w.stream)) end as has_expired
    from unnest($1::text[], $2::int[], $3::text[], $4::int[]) with ordinality as w(stream, after, schema, bytes, k)
    left join lateral (select version from events where stream = w.stream order by version desc limit 1) h on true
    left join snapshots n on n.stream = w.stream and n.schema = w.schema
    left join lateral (
      select version, envelope from events where stream = w.stream and version > ${KNOWN_VERSION}
        and version <= coalesce(case when w.bytes > 0 and h.version - ${KNOWN_VERSION} > ${FEW_EVENTS} then ${END_OF_LOAD} end, h.version)
      offset 0) e on true
    order by w.k, e.version`,
};

const EVENT_IDS = {
  name: 'event-ids',
  text: `
    select (select ${selectAttribute('id')} from events e where e.stream = w.stream and e.version = w.version) as id
    from unnest($1::text[], $2::int[]) with ordinality as w(stream, version, k) order by w.k`,
};

const HANDLED = {
  name: 'handled',
  text: 'select message_id as id from inbox where consumer = $1 and message_id = any($2::text[])',
};

/** The snapshot of a stream that has been deleted meanwhile is not saved. */
const SAVE_SNAPSHOT = {
  name: 'save-snapshot',
  text: `
    insert into snapshots as s (stream, version, schema, state)
    select $1::text, $2::int, $3, $4 where exists (select from events where stream = $1 and version = $2)
    on conflict (stream) do update set version = excluded.version, schema = excluded.schema, state = excluded.state
    where s.schema <> excluded.schema or s.version < excluded.version`,
};

/**
 * The statement that lists streams. It steps from name to name through the index, so the number of events does not
 * matter.
 */
const STREAMS = {
  name: 'streams',
  text: `
    with recursive names as (
      (select stream from events where stream > $2 and stream >= $1 order by stream limit 1)
      union all
      select (select stream from events where stream > n.stream order by stream limit 1)
      from names n where starts_with(n.stream, $1)
    )
    select n.stream, (select version from events e where e.stream = n.stream order by version desc limit 1)
    from names n where starts_with(n.stream, $1) limit $3`,
};

const LEVEL = 'name, revision, free::float8 as free, held::float8 as held, spent::float8 as spent, data';
const FIND_LEVELS = { name: 'find-levels', text: `select ${LEVEL} from levels where name = any($1)` };
const NEXT_LEVELS = `
  select * from (
    select * from levels where name > $2 and name >= $1 and name <= coalesce($4, (select max(name) from levels))
    order by name limit $3) as next
  where starts_with(name, $1) order by name`;
const LIST_LEVELS = { name: 'list-levels', text: `select ${LEVEL} from (${NEXT_LEVELS}) as listed` };
const PAGE_OF_LEVELS = {
  name: 'page-of-levels',
  text: `${LIST_LEVELS.text}
    where (name > ${pageEnd({ rows: NEXT_LEVELS, key: 'name', size: 'octet_length(data::text)' })}) is not true`,
};

/** Builds the query for the first `$2` events that meet a condition, or for as many as fill a page. */
function selectPage(condition: string): string {
  const rows = `select position, envelope from events where ${condition} order by position limit $2`;
  return `
    select e.position::float8 as position, stream, version, envelope from events e
    where ${condition} and position <= coalesce(${pageEnd({ rows, key: 'position', size: EVENT_BYTES })}, ${Number.MAX_SAFE_INTEGER})
    order by e.position limit $2`;
}

const READ_UP_TO = { name: 'read-up-to', text: selectPage('position > $1 and position <= $3') };

/** The index of values has no order, so each page finds all mentions again. From this many on, a scan is used. */
const MAX_MENTIONS = 10_000;
const HAS_VALUE_INDEX = { name: 'has-value-index', text: selectIfBuilt('events_by_value') };
const FIND_MENTIONS = {
  name: 'find-mentions',
  text: `select position::float8 as position from events where ${VALUES} @> any ($1::jsonb[]) limit ${MAX_MENTIONS}`,
};
const READ_AT = { name: 'read-at', text: selectPage('position = any ($1::bigint[])') };

interface EventRow {
  position: number;
  stream: string;
  version: number;
  envelope: StoredEnvelope;
}

interface LoadRow {
  k: number;
  head: number;
  has_expired: true | null;
  snapshot_version: number | null;
  state: unknown;
  version: number | null;
  envelope: StoredEnvelope;
}

export async function loadStreams(database: Database, wanted: StreamRead[]): Promise<LoadedStream[]> {
  const bytesForEach = Math.ceil(PAGE_BYTES / wanted.length);
  const rows = await database.query<LoadRow>(LOAD, [
    wanted.map((each) => each.stream),
    wanted.map((each) => each.after ?? null),
    wanted.map((each) => (each.after === undefined ? (each.snapshotSchema ?? null) : null)),
    wanted.map((each) => (each.isPaged ? bytesForEach : null)),
  ]);
  const streams = wanted.map(({ stream }): LoadedStream => ({ stream, version: 0, events: [] }));
  for (const row of rows) {
    const into = streams[row.k];
    if (into) addRow(row, into, wanted[row.k]?.snapshotSchema ?? '');
  }
  return streams;
}

function addRow(row: LoadRow, into: LoadedStream, schema: string): void {
  into.version = row.head;
  if (row.has_expired) into.hasExpired = true;
  if (row.snapshot_version !== null && !into.snapshot)
    into.snapshot = { version: row.snapshot_version, schema, state: row.state };
  if (row.version !== null) into.events.push(restoreEnvelope(row.envelope, into.stream, row.version));
}

export async function findEventIds(
  database: Database,
  places: { stream: string; version: number }[],
): Promise<(string | undefined)[]> {
  const values = [places.map(({ stream }) => stream), places.map(({ version }) => version)];
  return (await database.query<{ id: string | null }>(EVENT_IDS, values)).map(({ id }) => id ?? undefined);
}

export async function findHandled(database: Database, consumer: string, messageIds: string[]): Promise<string[]> {
  return (await database.query<{ id: string }>(HANDLED, [consumer, messageIds])).map(({ id }) => id);
}

export async function saveSnapshot(database: Database, stream: string, snapshot: Snapshot): Promise<void> {
  await database.query(SAVE_SNAPSHOT, [
    stream,
    snapshot.version,
    snapshot.schema,
    storableJson(snapshot.state, 'snapshot'),
  ]);
}

export function listStreams(
  database: Database,
  prefix: string,
  after: string,
  limit: number,
): Promise<{ stream: string; version: number }[]> {
  return database.query(STREAMS, [prefix, after, limit]);
}

export function findLevels(database: Database, names: string[]): Promise<Level[]> {
  return database.query(FIND_LEVELS, [names]);
}

export function listLevels(
  database: Database,
  { prefix, after, limit, isPaged }: { prefix: string; after: string; limit: number; isPaged?: boolean },
): Promise<Level[]> {
  // Without an end, a short list would read a whole page of the levels behind it.
  const end = prefix.endsWith(':') ? `${prefix.slice(0, -1)};` : null;
  return database.query(isPaged ? PAGE_OF_LEVELS : LIST_LEVELS, [prefix, after, limit, end]);
}

/** @param end a position below which no event can appear any more. */
export async function readAll(database: Database, after: number, limit: number, end: number) {
  return (await database.query<EventRow>(READ_UP_TO, [after, limit, end])).map(toPositioned);
}

export async function findMentions(database: Database, values: (string | number)[], after: number, limit: number) {
  if ((await database.query(HAS_VALUE_INDEX)).length === 0) return undefined;
  const wanted = values.map((value) => JSON.stringify([value]));
  const found = await database.query<{ position: number }>(FIND_MENTIONS, [wanted]);
  if (found.length === MAX_MENTIONS) return undefined;
  const positions = found.flatMap(({ position }) => (position > after ? position : []));
  return (await database.query<EventRow>(READ_AT, [positions, limit])).map(toPositioned);
}

function toPositioned({ position, stream, version, envelope }: EventRow): { position: number; event: Envelope } {
  return { position, event: restoreEnvelope(envelope, stream, version) };
}
