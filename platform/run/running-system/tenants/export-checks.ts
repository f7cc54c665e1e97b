import { progressSchemaOf } from '@tradewind/core/tables/postgres/progress.ts';
import { isProjection } from '@tradewind/core/tables/projection/definition.ts';
import type { ProjectionState } from '@tradewind/core/tables/projection/state.ts';
import { isDeletion } from '@tradewind/core/tenants/closures.ts';
import { withoutDeleted } from '@tradewind/core/tenants/runtime/gated-ports.ts';
import { findMismatch } from '@tradewind/event-store/continuity/recovery.ts';
import { isBeingFilled } from '@tradewind/host/postgres/await-move.ts';
import { allRows, firstRow, type Snapshot } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import { describeUnreached } from '../undeclared/out-of-reach.ts';
import { hasTable } from '../undeclared/stored-views.ts';
import { hasLiveStore, type StoringService, type TenantSite } from './site.ts';
import { listStandings, requireUndeleted } from './standing.ts';

// Each check here throws an Error in one line if an export would lack something.

/** The rows of `pg_class` are those of the snapshot, while the function gives the file that a table has now. */
const REPLACED = `
  select l.relation::regclass::text as name from pg_locks l left join pg_class t on t.oid = l.relation
   where l.pid = pg_backend_pid() and (pg_identify_object('pg_class'::regclass, l.relation, 0)).type = 'table'
     and (t.oid is null or nullif(t.relfilenode, 0) <> pg_relation_filenode(t.oid))`;

/** Checks that no deletion, restore or move has left the databases incomplete. */
export async function checkSite(site: TenantSite, tenant: string): Promise<void> {
  await requireUndeleted(site, tenant);
  if (site.unreached[0]) throw new Error(describeUnreached(site.unreached[0]));
  const deleted = (await listStandings(site)).filter(isDeletion);
  for (const each of site.services) {
    const {
      declared: { name: service, tenants },
      url,
      store,
      log,
    } = each;
    if (await isBeingFilled(url))
      throw new Error(`a move is filling the database of ${service}: export once it has ended`);
    if (!store || !log || !hasLiveStore(each)) continue;
    const mismatch = await findMismatch({ service, store, log: withoutDeleted(log, deleted, tenants) });
    if (mismatch?.type === 'store-behind-log')
      throw new Error(
        `the database of ${service} lacks events (${mismatch.detail}): export after \`tradewind recover\``,
      );
  }
}

/** Checks that no projection's tables are half filled. Those of a removed projection will never have more. */
export async function checkProjections(from: Snapshot, { declared, undeclared, url }: StoringService): Promise<void> {
  const table = `${progressSchemaOf(url)}.states`;
  const query = `select projection as name, state from ${table}`;
  const stored = (await hasTable(from, table))
    ? await allRows<{ name: string; state: ProjectionState }>(from, query)
    : [];
  for (const { name, state } of stored) {
    const own = declared.parts.filter(isProjection).find((each) => each.name === name);
    const isUnbuilt = state.phase.type !== 'whole' || state.version < (own?.version ?? 0);
    if (isUnbuilt && (own || undeclared === 'not-loaded'))
      throw new Error(
        `the projection ${declared.name}.${name} is being rebuilt, or waits for that: export once \`tradewind projections list\` shows it as done`,
      );
  }
}

/** Checks the tables that a snapshot has read. One that a rebuild, a migration or a restore has replaced looks empty to it. */
export async function checkUnreplaced(from: Snapshot): Promise<void> {
  const replaced = await firstRow<{ name: string }>(from, REPLACED);
  if (replaced) throw new Error(`the table ${replaced.name} was emptied or replaced during the export: run it again`);
}
