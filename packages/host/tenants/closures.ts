import { mapTransientErrors } from '@tradewind/chassis/postgres/errors.ts';
import { migrate } from '@tradewind/chassis/postgres/migrate.ts';
import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { CLOSED_STATES, type Closure, type Closures } from '@tradewind/core/tenants/closures.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';

const toStoreError = mapTransientErrors(storeErrors, 'store-unavailable');

export const LIST_CLOSURES = `
  select tenant, state, closed_by as by, to_char(closed_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') as at
    from closed_tenants order by tenant`;
/** Each busy process polls, so the list is sent only if its digest is not `$1`. */
const LIST_IF_CHANGED = `
  select digest, (select coalesce(json_agg(listed), '[]') from (${LIST_CLOSURES}) listed) as closures
    from (select coalesce(sum(hashtextextended(tenant || state, date_part('epoch', closed_at)::bigint) # hashtext(closed_by)), 0)::text as digest
            from closed_tenants) kept
   where digest <> $1`;
const ADVANCE = `
  insert into closed_tenants as kept values ($1, $2, $3, $4)
  on conflict (tenant) do update set state = excluded.state, closed_by = excluded.closed_by, closed_at = excluded.closed_at
   where array_position($5::text[], kept.state) < array_position($5::text[], excluded.state)`;
const RESUME = `delete from closed_tenants where tenant = $1 and state = 'suspended'`;

/** Whether a service keeps a list of closed tenants: it does if it has tenants and a database. */
export function hasClosures(declared: DeclaredService): boolean {
  return declared.tenants !== undefined && 'DATABASE_URL' in accessOf(declared).databases;
}

export function migrateClosures(url: string): Promise<void> {
  return migrate({
    url,
    folder: new URL('./migrations', import.meta.url),
    table: 'closed_tenants_migrations',
    guarded: ['closed_tenants'],
  });
}

/** Opens the closures in a service's database, after migrating it. @throws CodedError `store-unavailable` */
export async function openClosures(url: string): Promise<Closures> {
  await migrateClosures(url).catch(fail);
  const settings = { synchronous_commit: 'on' };
  const migrations = new MigrationWatch('closed_tenants_migrations', () => migrateClosures(url));
  const pool = new StandardPool({
    url,
    connections: 1,
    settings,
    migrations,
    queryTimeoutMs: 15_000,
    idleTimeoutMs: 10_000,
  });
  let known = { digest: '', closures: [] as Closure[] };
  const query = async (text: string, ...values: unknown[]) =>
    (await pool.query<typeof known>({ text, values }).catch(fail)).rows;
  return {
    async list() {
      const before = known;
      known = (await query(LIST_IF_CHANGED, before.digest))[0] ?? before;
      return known.closures;
    },
    advance: async ({ tenant, state, by, at }) => void (await query(ADVANCE, tenant, state, by, at, CLOSED_STATES)),
    resume: async (tenant) => void (await query(RESUME, tenant)),
    close: () => pool.close(),
  };
}

function fail(error: unknown): never {
  throw toStoreError(error);
}
