import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import type { StorageReport, StoredKind } from '@tradewind/console/storage.ts';
import { timesOf } from '@tradewind/core/retention/period.ts';
import { asOf, describePending } from '@tradewind/core/retention/runtime/grace.ts';
import { graceLevel } from '@tradewind/core/retention/runtime/periods.ts';
import { databaseName } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import { standardSnapshot, allRows, firstRow, type Snapshot } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import { leaseLevel } from '@tradewind/upkeep/retention/lease.ts';
import type { ConnectionInfo } from '../connection-info.ts';
import { embeddedDatabasesOf } from '../databases.ts';

/** A table with more pages is measured by a sample of this many, so that a report takes seconds on any size. */
const SAMPLED_PAGES = 2_000;
const DAY_MS = 86_400_000;

const TABLES = `
  select nspname as schema, relname as name, pg_total_relation_size(c.oid)::float8 as bytes,
    least(100, 100.0 * ${SAMPLED_PAGES} * 8192 / greatest(1, pg_relation_size(c.oid)))::float8 as percent
  from pg_class c join pg_namespace n on n.oid = relnamespace
  where relkind = 'r' and coalesce(split_part(nspname, '__', 1) = $1, nspname !~ '^(pg_|information_schema$)')`;

/** Sums the events by the prefix of their streams. `$2` is a day ago, and `$3` the end of the retention. */
const eventsQuery = (percent: number) => `
  select prefix, sum(size)::float8 as size, coalesce(sum(size) filter (where time >= $2), 0)::float8 as recent,
    count(*) filter (where time < $3 and type ^@ 'tradewind.engine.saga-ended.')::float8 as due
  from events e tablesample system (${percent}), lateral (select ${selectAttribute('time')} as time, envelope ->> 'type' as type offset 0) as r,
    lateral (select pg_column_size(envelope) as size, (select p from unnest($1::text[]) p where e.stream ^@ p limit 1) as prefix) as s
  group by prefix`;

const LEVEL = 'select data from levels where name = $1';

const KINDS_OF_TABLES: Record<string, string> = {
  levels: 'receipts and unique values',
  answers: 'answers under idempotency keys',
  backlog: 'work queues',
  backlog_lines: 'work queues',
  tombstones: 'tombstones',
  snapshots: 'snapshots',
};
const KINDS_OF_SCHEMAS: Record<string, string> = {
  views: 'views',
  projections: 'views',
  log: 'log',
  tasks: 'work queues',
};

interface Table {
  schema: string;
  name: string;
  bytes: number;
  percent: number;
}

/** Measures what a system stores in PostgreSQL. It only reads, so the ledger's user will do. */
export async function measureStorage(
  system: System,
  databases: ConnectionInfo['databases'],
  now = Date.now(),
): Promise<StorageReport> {
  const report: StorageReport = { retention: system.retention, services: [], blockers: [] };
  for (const [name, url] of Object.entries(databases).filter(([each]) => embeddedDatabasesOf(system).includes(each))) {
    const declared = system.services.find((each) => each.needs.store && databaseName(each.name) === name);
    const measured = standardSnapshot(url, async function* (from) {
      const tables = await allRows<Table>(from, TABLES, [schemaOf(url) ?? null]);
      const events =
        declared && tables.find((each) => each.name === 'events' && each.schema === (schemaOf(url) ?? 'public'));
      const ofEvents = events && (await measureEvents(from, declared, events, now));
      const kinds = tables
        .filter((each) => each !== events)
        .map((each) => ({ kind: kindOf(each, url), bytes: each.bytes }));
      if (events && system.retention) Object.assign(report, await readRetention(from, now));
      yield sumUp(declared?.name ?? name, kinds, ofEvents);
    });
    for await (const each of measured) report.services.push(each);
  }
  return report;
}

/** Reads what the last pass has found, which one store has, and a period that waits. */
async function readRetention(from: Snapshot, now: number): Promise<Partial<StorageReport>> {
  const read = async <Data>(level: TypedLevels<Data>) =>
    ((await firstRow<{ data: Data }>(from, LEVEL, [level.nameOf()])) ?? level.absent).data;
  const { passedAt, blockers, left = [] } = await read(leaseLevel);
  const { pending } = asOf(await read(graceLevel), now);
  // The wait that has held the last pass back may have been confirmed or taken back since.
  const others = blockers.filter(({ until, isReaction }) => until === undefined || isReaction);
  return {
    ...(passedAt > 0 && { passedAt, blockers: others, left }),
    ...(pending && { pending: describePending(pending) }),
  };
}

/** Shares the bytes of the table `events` among the parts whose streams it has. */
async function measureEvents(
  from: Snapshot,
  { parts, retention }: DeclaredService,
  { bytes, percent }: Table,
  now: number,
) {
  const owners = new Map(
    parts
      .filter(({ kind }) => ['saga', 'aggregate', 'worker'].includes(kind))
      .map((each) => [`${each.storedAs}${each.kind === 'worker' ? ':' : '-'}`, `${each.kind} ${each.name}`]),
  );
  const times = [DAY_MS, timesOf(retention).periodMs].map((ms) => new Date(Math.max(0, now - ms)).toISOString());
  const groups = await allRows<{ prefix: string; size: number; recent: number; due: number }>(
    from,
    eventsQuery(percent),
    [[...owners.keys()], ...times],
  );
  const total = (field: 'size' | 'recent' | 'due') => groups.reduce((sum, each) => sum + each[field], 0);
  return {
    kinds: groups.map(({ prefix, size }) => ({
      kind: `events of the ${owners.get(prefix) ?? 'runtime and other parts'}`,
      bytes: (bytes * size) / total('size'),
    })),
    recentShare: total('recent') / (total('size') || 1),
    dueSagas: Math.round((100 * total('due')) / percent),
  };
}

function kindOf({ schema, name }: Table, url: string): string {
  if (schema === (schemaOf(url) ?? 'public')) return KINDS_OF_TABLES[name] ?? 'other tables';
  return (
    KINDS_OF_SCHEMAS[schema.replace(/.*__/, '')] ?? (/(^|__)parking$/.test(schema) ? 'other tables' : 'your tables')
  );
}

function sumUp(
  service: string,
  tables: StoredKind[],
  events: Awaited<ReturnType<typeof measureEvents>> | undefined,
): StorageReport['services'][number] {
  const sum = (some: StoredKind[]) => Math.round(some.reduce((all, each) => all + each.bytes, 0));
  const all = [...tables, ...(events?.kinds ?? [])];
  const kinds = [...Map.groupBy(all, ({ kind }) => kind)]
    .map(([kind, own]) => ({ kind, bytes: sum(own) }))
    .sort((a, b) => b.bytes - a.bytes);
  return {
    service,
    bytes: sum(all),
    kinds,
    ...(events && { bytesADay: Math.round(sum(all) * events.recentShare), dueSagas: events.dueSagas }),
  };
}
