import { sendHeartbeats, SNAPSHOT_SETTINGS, StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type { Level, Timer } from '@tradewind/event-store/port.ts';
import { FIND_TOMBSTONES } from '@tradewind/event-store/postgres/removal.ts';
import { restoreEnvelope, type StoredEnvelope } from '@tradewind/messages/stored-envelope.ts';
import type { RealStore } from '@tradewind/simulation/rehearsal/real-data.ts';
import { rowsOf } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';

const EVENTS = 'select stream, version, envelope from events order by position';
const COUNT = 'select count(*)::float8 as events from events';
const STREAMS = 'select stream, version, envelope from events where stream = any($1) order by position';
const TIMERS = 'select id, due_at::float8 as "dueAt", data from timers order by id';
const LEVELS = `
  select name, revision, free::float8 as free, held::float8 as held, spent::float8 as spent, data from levels where name = any($1)`;

interface EventRow {
  stream: string;
  version: number;
  envelope: StoredEnvelope;
}

const toEvent = ({ envelope, stream, version }: EventRow) => restoreEnvelope(envelope, stream, version);

/**
 * Opens a service's store in one read-only transaction, so a role that can only read will do.
 * @throws Error in one line
 */
export async function openRealStore(service: string, url: string): Promise<RealStore & { close(): Promise<void> }> {
  const client = new StandardClient({ url, queryTimeoutMs: 0 });
  try {
    await client.openSession({ application_name: 'tradewind rehearse', ...SNAPSHOT_SETTINGS });
    sendHeartbeats(client, 'in-transaction');
    await client.query('begin isolation level repeatable read read only');
    await client.query('select from events, timers, levels limit 0');
  } catch (cause) {
    await client.end().catch(() => undefined);
    throw new Error(`the store of ${service} cannot be read: ${(cause as Error).message || 'no connection'}`, {
      cause,
    });
  }
  return {
    async *events() {
      for await (const row of rowsOf<EventRow>(client, EVENTS, [])) yield toEvent(row);
    },
    countEvents: async () => (await client.query<{ events: number }>(COUNT)).rows[0]?.events ?? 0,
    timers: () => rowsOf<Timer>(client, TIMERS, []),
    streams: async (names) => (await client.query<EventRow>(STREAMS, [names])).rows.map(toEvent),
    levels: async (names) => (await client.query<Level>(LEVELS, [names])).rows,
    findTombstones: async (names) =>
      (await client.query<EventRow>(FIND_TOMBSTONES.text, [names])).rows.map(({ stream }) => stream),
    close: () => client.end().catch(() => undefined),
  };
}
