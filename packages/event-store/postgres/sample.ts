import type { Connection } from '@tradewind/chassis/postgres/connection.ts';

/** A store with up to this many events is read whole. Of a larger one, as many are read in `WINDOWS` places. */
const SAMPLE = 3_000;
const WINDOWS = 12;
const MAX_KINDS = 200;
const EVENTS_OF_A_KIND = 20;
const MAX_DATA_BYTES = 16_384;

const FIELDS = `
  e.stream, e.version, e.envelope ->> 'type' as type, e.envelope ->> 'partitionkey' as partitionkey,
  case when octet_length(e.envelope::text) <= ${MAX_DATA_BYTES} then e.envelope -> 'data' end as data`;

const COUNT = `select count(*)::int as events from (select from events limit ${SAMPLE + 1}) as first`;
const ALL = `select ${FIELDS} from events e order by e.position`;

/** The beginning that a stream shares with others of its kind: all before its key, or else up to the first separator. */
const KIND = `
  case when envelope ->> 'partitionkey' <> stream and right(stream, length(envelope ->> 'partitionkey')) = envelope ->> 'partitionkey'
    then left(stream, -length(envelope ->> 'partitionkey')) else substring(stream from '^[^-:]*.?') end`;

/**
 * Selects windows of positions from the first event to the last, and some events of each kind of stream. It steps from
 * kind to kind through the index, so the size of the store does not matter. `$1` has kinds that must not be missed.
 */
const SPREAD = `
  with recursive kinds(kind) as (
    (select ${KIND} from events order by stream limit 1)
    union all
    select (select ${KIND} from events where stream > kind || '\u{10ffff}' order by stream limit 1) from kinds where kind is not null
  ), chosen as (
    select position from ((select kind from kinds limit ${MAX_KINDS}) union select unnest($1::text[]) collate "C") as k,
      lateral (select position from events where stream >= kind order by stream, version limit ${EVENTS_OF_A_KIND}) as first
    union
    select position from (select min(position) as low, max(position) as high from events) as ends, generate_series(0, ${WINDOWS - 2}) as n,
      lateral (select position from events where position >= low + (high - low) * n / ${WINDOWS - 1} order by position limit ${SAMPLE / WINDOWS}) as next
    union
    (select position from events order by position desc limit ${SAMPLE / WINDOWS})
  )
  select ${FIELDS} from chosen c, lateral (select * from events where position = c.position limit 1) e order by e.position`;

/** A saga has the timer `NAME:ID` until it ends. */
const OPEN_SAGAS = `
  select ${FIELDS} from unnest($1::text[]) as saga,
    lateral (select id from timers where id > saga || ':' and id < saga || ';' order by id limit 100) t,
    lateral (select * from events where stream = saga || '-' || substr(t.id, length(saga) + 2)
      and envelope ->> 'type' not like 'tradewind.engine.saga-event-kept.%' order by version limit 2) e`;

interface Row {
  stream: string;
  version: number;
  type: string;
  partitionkey: string;
  /** Undefined for a large event. */
  data: unknown;
}

/**
 * Reads a sample of the events, oldest first, in a time that does not grow with the store.
 * @param owners names whose streams `NAME-ID` are in the sample if there are any.
 */
export async function sampleEvents(
  connection: Connection,
  owners: string[],
): Promise<{ events: Row[]; isComplete: boolean }> {
  const [counted] = (await connection.query<{ events: number }>(COUNT)).rows;
  const isComplete = (counted?.events ?? 0) <= SAMPLE;
  const statement = isComplete ? { text: ALL } : { text: SPREAD, values: [owners.map((name) => `${name}-`)] };
  return { events: (await connection.query<Row>(statement)).rows.map(withoutNull), isComplete };
}

/** Reads the first events of some of the sagas with these names that have not ended. */
export async function sampleOpenSagas(connection: Connection, names: string[]): Promise<Row[]> {
  return (await connection.query<Row>({ text: OPEN_SAGAS, values: [names] })).rows.map(withoutNull);
}

function withoutNull(row: Row): Row {
  return { ...row, data: row.data ?? undefined };
}
