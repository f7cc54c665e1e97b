import { pageEnd } from '@tradewind/chassis/postgres/page-end.ts';
import { AFTER_HEADER } from '@tradewind/core/http/write-token.ts';
import { horizonLevel, type Horizon } from '@tradewind/event-store/horizon.ts';
import type { Level } from '@tradewind/event-store/port.ts';
import { COUNT_BACKLOGS } from '@tradewind/event-store/postgres/backlog.ts';
import { FIND_TOMBSTONES } from '@tradewind/event-store/postgres/removal.ts';
import {
  restoreCommand,
  restoreEnvelope,
  selectAttribute,
  type StoredEnvelope,
} from '@tradewind/messages/stored-envelope.ts';
import type { StoreCursor, StoreProgress, StoreRow, StoreSource } from '../sources.ts';
import { findHighWaterMark } from './high-water-mark.ts';
import { standardSnapshot, type Snapshot } from './snapshot.ts';

const RESPONSES = `
  select status, body, headers ->> '${AFTER_HEADER}' as after, at::float8 as at from answers
  where status between 200 and 299 and ($1::bigint is null or at >= $1)`;
const EVENTS = `
  select e.position::float8 as position, stream, version, envelope from events e where e.position > $1 order by e.position`;
const EVENT_ID = `select ${selectAttribute('id')} as id from events where position = $1`;
const UNPUBLISHED = `
  select e.stream, e.version from waiting_events(0, null) o(id),
    lateral (select stream, version from events where position = o.id limit 1) e
  order by o.id`;
const TIMERS = 'select id from timers';
const LEVELS = `
  select name, revision, free::float8 as free, held::float8 as held, spent::float8 as spent, data
  from levels where name ^@ any($1) order by name`;
const UNSENT = 'select envelope from outbox_tasks order by id';
const STREAMS = 'select stream, max(version) as version from events where stream ^@ $1 group by stream';
const STREAMS_AFTER = `
  with later as materialized (select stream, version from events where position > $2)
  select stream, max(version) as version from later where stream ^@ $1 group by stream`;

const HORIZON = `select data from levels where name = '${horizonLevel.nameOf()}'`;
const NEXT_OF_HISTORY = `
  select e.position, stream, version, envelope from events e
  where e.position > $1 and e.position <= ((${HORIZON}) ->> 'position')::bigint order by e.position limit $2`;
const HISTORY = `
  select e.position::float8 as position, stream, version, envelope from (${NEXT_OF_HISTORY}) e
  where (e.position > ${pageEnd({ rows: NEXT_OF_HISTORY, key: 'position', size: 'octet_length(envelope::text)' })}) is not true`;

/** The most events above the high-water mark that a cursor lists. */
const MAX_AHEAD = 100_000;

interface EventRow {
  position: number;
  stream: string;
  version: number;
  envelope: StoredEnvelope;
}

/** Creates the store of one service, read in one transaction that takes no lock. */
export function postgresStore(url: string): StoreSource {
  return {
    async *read(levels = [], progress) {
      const mark = Math.max(progress?.from?.mark ?? 0, (progress && (await findHighWaterMark(url))) ?? 0);
      yield* standardSnapshot(url, async function* (from): AsyncIterable<StoreRow> {
        const since = progress?.responsesSince ?? null;
        for await (const response of from.rows<{ status: number; body: unknown; after: string | null; at: number }>(
          RESPONSES,
          [since],
        ))
          yield { type: 'response', ...response };
        yield* readEvents(from, mark, progress);
        yield* readRest(from, levels);
      });
    },
    streams: (prefix, after) =>
      standardSnapshot(url, (from) =>
        after ? from.rows(STREAMS_AFTER, [prefix, after.mark]) : from.rows(STREAMS, [prefix]),
      ),
    backlogs: () => standardSnapshot(url, (from) => from.rows(COUNT_BACKLOGS)),
    expiry: expiryOf(url),
    async has({ position, id }) {
      for await (const row of standardSnapshot(url, (from) => from.rows<{ id: string }>(EVENT_ID, [position])))
        return row.id === id;
      return false;
    },
  };
}

function expiryOf(url: string): StoreSource['expiry'] {
  const ask = async <Row extends object>(query: string, ...values: unknown[]) => {
    const rows: Row[] = [];
    for await (const row of standardSnapshot(url, (from) => from.rows<Row>(query, values))) rows.push(row);
    return rows;
  };
  return {
    readHorizon: async () => (await ask<{ data: Horizon }>(HORIZON))[0]?.data,
    readHistory: async (after, limit) =>
      (await ask<EventRow>(HISTORY, after, limit)).map(({ position, envelope, stream, version }) => ({
        position,
        event: restoreEnvelope(envelope, stream, version),
      })),
    findTombstones: async (streams) =>
      (await ask<{ stream: string }>(FIND_TOMBSTONES.text, streams)).map(({ stream }) => stream),
  };
}

/** @param mark the high-water mark, from before the snapshot. */
async function* readEvents(from: Snapshot, mark: number, progress?: StoreProgress): AsyncIterable<StoreRow> {
  const before: StoreCursor = progress?.from ?? { mark: 0, ahead: [] };
  const readBefore = new Set(before.ahead);
  const ahead: number[] = [];
  let { last } = before;
  for await (const { position, stream, version, envelope } of from.rows<EventRow>(EVENTS, [before.mark])) {
    if (position > mark && ahead.length <= MAX_AHEAD) ahead.push(position);
    const event = restoreEnvelope(envelope, stream, version);
    last = { position, id: event.id };
    if (!readBefore.has(position)) yield { type: 'event', envelope: event };
  }
  if (ahead.length <= MAX_AHEAD) progress?.reached({ mark, ahead, last });
}

async function* readRest(from: Snapshot, levels: readonly string[]): AsyncIterable<StoreRow> {
  for await (const event of from.rows<{ stream: string; version: number }>(UNPUBLISHED))
    yield { type: 'unpublished', ...event };
  for await (const { id } of from.rows<{ id: string }>(TIMERS)) yield { type: 'timer', id };
  if (levels.length > 0) for await (const level of from.rows<Level>(LEVELS, [levels])) yield { type: 'level', level };
  for await (const { envelope } of from.rows<{ envelope: StoredEnvelope }>(UNSENT))
    yield { type: 'unsent', message: restoreCommand(envelope) };
}
