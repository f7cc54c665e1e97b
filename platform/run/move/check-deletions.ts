import { databaseName } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { isDeletion, type Closure } from '@tradewind/core/tenants/closures.ts';
import { hasClosures } from '@tradewind/host/tenants/closures.ts';
import { joinClosures } from '../running-system/tenants/standing.ts';
import { requireFinished } from '../running-system/tenants/unfinished.ts';
import type { OldDatabase } from './ends.ts';
import type { Session } from './session.ts';
import { readBookmarks, writeBookmark } from './tables/bookmarks.ts';

/** This bookmark has the tenants that were deleted when the copy began. */
const BOOKMARK = 'deleted tenants';

/**
 * Events and records are copied only once, so the copy would keep a tenant that is deleted meanwhile.
 * @param target one of the new databases
 * @throws Error in one line
 */
export async function checkDeletions(
  { services }: System,
  old: Pick<OldDatabase, 'session' | 'places'>,
  target: Session,
): Promise<void> {
  const byService = new Map<string, Closure[]>();
  for (const { name } of services.filter(hasClosures)) {
    const table = `${old.places.get(databaseName(name))?.schema}.closed_tenants`;
    // A database that this release has not served may lack the table, which the comparison of the two databases reports.
    if ((await old.session.rows('select where to_regclass($1) is not null', table)).length > 0)
      byService.set(name, await old.session.rows<Closure>(`select tenant, state from ${table}`));
  }
  if (byService.size === 0) return;
  const deleted = joinClosures(byService).filter(isDeletion);
  const origin = deleted.map(({ tenant }) => tenant).join();
  const before = (await readBookmarks(target)).get(BOOKMARK);
  if (before && before.origin !== origin)
    throw new Error(
      'a tenant was deleted after this move had begun, and the copy still has it: move to new, empty servers',
    );
  requireFinished(deleted);
  if (!before) await target.transaction(() => writeBookmark(target, { name: BOOKMARK, origin, since: '0', rows: 0 }));
}
