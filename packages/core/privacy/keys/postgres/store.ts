import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import { mapTransientErrors } from '@tradewind/chassis/postgres/errors.ts';
import { migrate } from '@tradewind/chassis/postgres/migrate.ts';
import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { privacyErrors } from '../../errors.ts';
import { toIds } from '../missing.ts';
import type { KeyIds, KeyStore } from '../port.ts';

const PAGE_SIZE = 1_000;
const toKeysError = mapTransientErrors(privacyErrors, 'keys-unavailable');

const MIGRATIONS = 'personal_keys_migrations';

const FIND =
  'select subject, erased_at is not null as erased, secrets as found from personal_keys where subject = any ($1)';
const FIND_IDS = 'select subject, erased, ids as found from personal_key_ids where subject = any ($1)';
const ADD = `
  insert into personal_keys as kept (subject, secrets)
  select subject, array_agg(distinct secret) from unnest($1::text[], $2::text[]) as added (subject, secret)
  group by subject order by subject
  on conflict (subject) do update
  set secrets = kept.secrets || array(select unnest(excluded.secrets) except select unnest(kept.secrets))
  where kept.erased_at is null`;
const ERASE = `
  insert into personal_keys as kept (subject, secrets, erased_by, erased_at)
  select distinct on (subject) subject, '{}'::text[], caller, moment
  from unnest($1::text[], $2::text[], $3::timestamptz[]) as erased (subject, caller, moment) order by subject, moment
  on conflict (subject) do update set secrets = '{}', erased_by = excluded.erased_by, erased_at = excluded.erased_at
  where kept.erased_at is null`;
const DISCARD = 'delete from personal_keys where subject = any ($1) and erased_at is null';
const ERASURES = 'select subject, erased_by as by, erased_at as at from personal_keys where erased_at >= $1';
const COUNT = 'select count(*)::int as count from personal_keys where erased_at is not null';
const COUNT_LIVE = 'select count(*)::int as count from personal_keys where erased_at is null';
const PAGE = `select subject, secrets from personal_keys where $1::text is null or subject > $1 order by subject limit ${PAGE_SIZE}`;

interface FoundRow {
  subject: string;
  erased: boolean;
  found: string[];
}

/** Opens the key store in a database of its own, after migrating it. @throws CodedError `keys-unavailable` */
export async function openPostgresKeyStore(url: string, watch?: WatchConnections): Promise<KeyStore> {
  await migrateKeys(url).catch(fail);
  const migrations = new MigrationWatch(MIGRATIONS, () => migrateKeys(url));
  const { query, close } = connect(url, watch, migrations);
  const find: KeyStore['find'] = async (subjects) => toFound(await query<FoundRow>(FIND, [subjects]));
  return {
    find,
    findIds: async (subjects) => toIds(await find(subjects)),
    add: async (keys) => void (await query(ADD, columnsOf(keys, 'subject', 'secret'))),
    erase: async (erasures) => void (await query(ERASE, columnsOf(erasures, 'subject', 'by', 'at'))),
    discard: async (subjects) => void (await query(DISCARD, [subjects])),
    async erasures(since = '-infinity') {
      const rows = await query<{ subject: string; by: string; at: Date }>(ERASURES, [since]);
      return rows.map((row) => ({ ...row, at: row.at.toISOString() }));
    },
    countErasures: async () => (await query<{ count: number }>(COUNT))[0]?.count ?? 0,
    async *all(onCount) {
      onCount?.((await query<{ count: number }>(COUNT_LIVE))[0]?.count ?? 0);
      for (let after: string | null | undefined = null; after !== undefined;) {
        const rows: { subject: string; secrets: string[] }[] = await query(PAGE, [after]);
        yield rows.flatMap(({ subject, secrets }) => secrets.map((secret) => ({ subject, secret })));
        after = rows[PAGE_SIZE - 1]?.subject;
      }
    },
    close,
  };
}

/** Reads the ids of keys as a user who may read nothing else, not even the table of migrations. It keeps no connection open. */
export function postgresKeyIds(url: string): KeyIds {
  return {
    async findIds(subjects) {
      const { query, close } = connect(url);
      return toFound(await query<FoundRow>(FIND_IDS, [subjects]).finally(close));
    },
  };
}

function migrateKeys(url: string): Promise<void> {
  return migrate({ url, folder: new URL('./migrations', import.meta.url), table: MIGRATIONS });
}

function connect(url: string, watch?: WatchConnections, migrations?: MigrationWatch) {
  const settings = { synchronous_commit: 'on' };
  const pool = new StandardPool({
    url,
    connections: 2,
    settings,
    queryTimeoutMs: 15_000,
    idleTimeoutMs: 10_000,
    watch,
    migrations,
  });
  return {
    query: async <Row extends object>(text: string, values: unknown[] = []) =>
      (await pool.query<Row>({ text, values }).catch(fail)).rows,
    close: () => pool.close(),
  };
}

function fail(error: unknown): never {
  throw toKeysError(error);
}

function columnsOf<Row>(rows: Row[], ...names: (keyof Row)[]): unknown[][] {
  return names.map((name) => rows.map((row) => row[name]));
}

function toFound(rows: FoundRow[]): Map<string, string[] | 'erased'> {
  return new Map(rows.map(({ subject, erased, found }) => [subject, erased ? 'erased' : found]));
}
