import type { Level } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { StoreRow, StoreSource } from '../sources.ts';
import { snapshot, type Snapshot } from './snapshot.ts';

const RESPONSES = 'select status, body, at::float8 as at from answers where status between 200 and 299';
/** In a store that no process of this version has opened yet, every event that waits has a row. */
const HAS_POSITION = `select to_regclass('relay_position') is not null as "hasPosition"`;
const eventsQuery = (hasPosition: boolean) => `
  select e.stream, e.version, e.envelope, o.id is not null as waiting
  from events e left join ${hasPosition ? 'waiting_events(0, null) o(id)' : 'outbox_log o'} on o.id = e.position
  order by e.position`;
const TIMERS = 'select id from timers';
/**
 * The query for whether the table `levels` exists. It is missing until a process of this version has opened the store.
 */
const HAS_LEVELS = `select to_regclass('levels') is not null as "hasLevels"`;
const LEVELS = `
  select name, revision, free::float8 as free, held::float8 as held, spent::float8 as spent, data
  from levels where name ^@ any($1) order by name`;
const UNSENT = 'select envelope from outbox_tasks order by id';
const STREAMS = 'select stream, max(version) as version from events where stream ^@ $1 group by stream';

interface EventRow {
  stream: string;
  version: number;
  envelope: Envelope;
  waiting: boolean;
}

/** Creates the store of one service, read in one transaction that takes no lock. */
export function postgresStore(url: string): StoreSource {
  return {
    read: (levels = []) => snapshot(url, (from) => read(from, levels)),
    streams: (prefix) => snapshot(url, (from) => from.rows(STREAMS, [prefix])),
  };
}

async function* read(from: Snapshot, levels: readonly string[]): AsyncIterable<StoreRow> {
  for await (const response of from.rows<{ status: number; body: unknown; at: number }>(RESPONSES))
    yield { type: 'response', ...response };
  let hasPosition = false;
  for await (const row of from.rows<{ hasPosition: boolean }>(HAS_POSITION)) ({ hasPosition } = row);
  for await (const { stream, version, envelope, waiting } of from.rows<EventRow>(eventsQuery(hasPosition))) {
    yield { type: 'event', envelope: { ...envelope, subject: stream, streamversion: version } };
    if (waiting) yield { type: 'unpublished', stream, version };
  }
  for await (const { id } of from.rows<{ id: string }>(TIMERS)) yield { type: 'timer', id };
  if (levels.length > 0) yield* readLevels(from, levels);
  for await (const { envelope } of from.rows<{ envelope: Envelope }>(UNSENT))
    yield { type: 'unsent', message: envelope };
}

async function* readLevels(from: Snapshot, prefixes: readonly string[]): AsyncIterable<StoreRow> {
  let hasLevels = false;
  for await (const row of from.rows<{ hasLevels: boolean }>(HAS_LEVELS)) ({ hasLevels } = row);
  if (hasLevels) for await (const level of from.rows<Level>(LEVELS, [prefixes])) yield { type: 'level', level };
}
