import { asRecord } from '@tradewind/messages/as-record.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import pg from 'pg';
import { SystemOnPostgres } from '../harness/system-on-postgres.ts';
import { SystemTestBed, type Replica } from '../harness/system-test-bed.ts';
import { waitUntil } from '../harness/wait-until.ts';
import type { Request } from './requests.ts';

export interface StoredEvent {
  stream: string;
  version: number;
  type: string;
  data: unknown;
}

/** A place where a system runs. */
export interface Stage {
  /** Starts the system, or starts it again on the data that it has. */
  start(): Promise<void>;
  send(request: Request): Promise<{ status: number; body: Record<string, unknown> }>;
  /** Resolves when nothing more happens without a request. */
  settle(): Promise<void>;
  /** Returns a service's events, in the order of streams and versions. */
  stored(service: string): Promise<StoredEvent[]>;
  close(): Promise<void>;
}

export function onMemory(system: System): Stage {
  const bed = new SystemTestBed();
  const replicas = new Map<string, Replica>();
  return {
    async start() {
      await bed.stop();
      for (const each of system.services) replicas.set(each.name, await bed.start(each));
    },
    send: ({ service, line, customer, key, body }) =>
      bed.request(replicas.get(service)!, line, {
        body,
        ...(key && { key }),
        ...(customer && { caller: `customer:${customer}` }),
      }),
    settle: () => bed.clock.sleep(3_000),
    stored: async (service) =>
      inOrder(
        bed.stored(service).map(({ subject, streamversion = 0, type, data }) => ({
          stream: subject,
          version: streamversion,
          type,
          data,
        })),
      ),
    close: () => bed.stop(),
  };
}

/** Counts what waits in a store: for the relay, for a worker, or for a timer that is due within a minute. */
const STORE = `
  select (select count(*) from waiting_events(0, null)) + (select count(*) from outbox_tasks) + (select count(*) from backlog)
    + (select count(*) from timers where due_at < extract(epoch from now()) * 1000 + 60000) as waiting,
    (select count(*) from events) as done`;
/** Counts the commands in queues, and the records that a consumer group has not passed. */
const BROKERS = `
  select (select count(*) from tasks.messages) + (select count(*) from tasks.waiting)
    + (select count(*) from log.leases l join log.partitions p using (partition_id) where l.position < p.next_offset) as waiting,
    (select sum(next_offset) from log.partitions) as done`;
const EVENTS = `select stream, version, envelope from events`;

export function onPostgres(system: System): Stage & Pick<SystemOnPostgres, 'checkLedger'> {
  const platform = new SystemOnPostgres();
  const pools = new Map<string, pg.Pool>();
  const query = async <Row extends pg.QueryResultRow>(database: string, text: string) => {
    if (!pools.has(database))
      pools.set(
        database,
        new pg.Pool({ connectionString: platform.databases[database.replaceAll('-', '_')], max: 1 }).on(
          'error',
          () => undefined,
        ),
      );
    return (await pools.get(database)!.query<Row>({ name: text.slice(0, 60), text })).rows;
  };
  const stores = system.services.filter(({ needs }) => needs.store).map(({ name }) => name);
  const look = async () =>
    (await Promise.all([...stores.map((name) => query(name, STORE)), query('brokers', BROKERS)])).flat();
  return {
    start: () => platform.start(system),
    send: ({ line, customer, key, body }) => platform.request(line, body, { key, customer }),
    // Work moves between the databases while they are read, so two looks in a row must find the same.
    async settle() {
      let before = '';
      const isSettled = async () => {
        const [earlier, now] = [before, await look()];
        before = JSON.stringify(now);
        return before === earlier && now.every(({ waiting }) => waiting === '0');
      };
      await waitUntil('a settled system', isSettled, { withinMs: 60_000, everyMs: 15 });
    },
    async stored(service) {
      const rows = stores.includes(service)
        ? await query<StoredEvent & { envelope: StoredEvent }>(service, EVENTS)
        : [];
      return inOrder(rows.map(({ stream, version, envelope: { type, data } }) => ({ stream, version, type, data })));
    },
    checkLedger: () => platform.checkLedger(),
    async close() {
      await Promise.all([...pools.values()].map((pool) => pool.end()));
      await platform.close();
    },
  };
}

/** An event that a saga keeps has the time up to which it counts, which differs by the stage's clock. */
function withoutTimes(event: StoredEvent): StoredEvent {
  const { beforeStart, ...data } = asRecord(event.data);
  return beforeStart ? { ...event, data: { ...data, beforeStart: { ...asRecord(beforeStart), until: 0 } } } : event;
}

function inOrder(events: StoredEvent[]): StoredEvent[] {
  return events
    .map(withoutTimes)
    .toSorted((a, b) => (a.stream === b.stream ? a.version - b.version : a.stream < b.stream ? -1 : 1));
}
