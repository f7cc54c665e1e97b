import type { Level } from '@tradewind/event-store/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { StoreRow, StoreSource } from '../ledger-sources.ts';
import { snapshot, type Snapshot } from '@tradewind/ledger/postgres/snapshot.ts';

const ACKNOWLEDGED = `select body->>'orderId' as "orderId" from answers where status = 202 and body->>'orderId' is not null`;
const EVENTS = `
  select e.stream, e.version, e.envelope, o.id is not null as waiting
  from events e left join outbox_log o on o.id = e.position order by e.position`;
/** A store that no process of this version has opened yet has none. */
const HAS_LEVELS = `select to_regclass('levels') is not null as "hasLevels"`;
const LEVELS = `
  select name, revision, free::float8 as free, held::float8 as held, spent::float8 as spent, data from levels order by name`;
const UNSENT = 'select envelope from outbox_tasks order by id';

interface EventRow {
  stream: string;
  version: number;
  envelope: Envelope;
  waiting: boolean;
}

/** The store of one service, read in one transaction that takes no lock. */
export function postgresStore(url: string): StoreSource {
  return { read: () => snapshot(url, read) };
}

async function* read(from: Snapshot): AsyncIterable<StoreRow> {
  for await (const { orderId } of from.rows<{ orderId: string }>(ACKNOWLEDGED)) yield { type: 'acknowledged', orderId };
  for await (const { stream, version, envelope, waiting } of from.rows<EventRow>(EVENTS)) {
    yield { type: 'event', envelope: { ...envelope, subject: stream, streamversion: version } };
    if (waiting) yield { type: 'unpublished', stream, version };
  }
  let hasLevels = false;
  for await (const row of from.rows<{ hasLevels: boolean }>(HAS_LEVELS)) ({ hasLevels } = row);
  if (hasLevels) for await (const level of from.rows<Level>(LEVELS)) yield { type: 'level', level };
  for await (const { envelope } of from.rows<{ envelope: Envelope }>(UNSENT))
    yield { type: 'unsent', message: envelope };
}
