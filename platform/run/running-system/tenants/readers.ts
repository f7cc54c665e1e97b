import { databaseName } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { isDeletion, type Closure } from '@tradewind/core/tenants/closures.ts';
import { hasClosures, LIST_CLOSURES } from '@tradewind/host/tenants/closures.ts';
import { firstRow, standardSnapshot } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import { joinClosures } from './standing.ts';
import { requireFinished } from './unfinished.ts';

/** Lists the deleted tenants as a user who may only read. @throws DeletionUnfinished */
export async function readDeleted({ services }: System, url: (database: string) => string): Promise<Closure[]> {
  const byService = new Map<string, Closure[]>();
  for (const { name } of services.filter(hasClosures)) {
    const closures = standardSnapshot(url(databaseName(name)), async function* (from) {
      if (await firstRow(from, `select 1 where to_regclass('closed_tenants') is not null`))
        yield* from.rows<Closure>(LIST_CLOSURES);
    });
    byService.set(name, []);
    for await (const each of closures) byService.get(name)?.push(each);
  }
  const deleted = joinClosures(byService).filter(isDeletion);
  requireFinished(deleted);
  return deleted;
}
