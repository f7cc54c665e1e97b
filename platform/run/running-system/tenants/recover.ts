import { isDeletion } from '@tradewind/core/tenants/closures.ts';
import { withoutDeleted } from '@tradewind/core/tenants/runtime/gated-ports.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { SystemRecoveryOptions } from '@tradewind/upkeep/recovery/system/recover.ts';
import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import { announceDeletions, purge } from './delete.ts';
import type { TenantSite } from './site.ts';
import { listStandings, type Standing } from './standing.ts';
import { Sweep } from './sweep.ts';
import { requireFinished } from './unfinished.ts';

/**
 * Runs a recovery so that it brings no deleted tenant back. What a restore has brought back is deleted first, and the
 * recovery does not see the tenant's records in the log.
 * @throws DeletionUnfinished in a dry run, which would report the tenant's data as damage
 */
export async function recoverWithoutDeleted(
  site: TenantSite,
  { dryRun, onRepair }: Pick<SystemRecoveryOptions, 'dryRun' | 'onRepair'>,
  recover: (hide: (log: Log) => Log, onAdmitted: () => Promise<void>) => Promise<SystemReport>,
): Promise<SystemReport> {
  const standings = await listStandings(site);
  const deleted = standings.filter(isDeletion);
  const before = deleted.filter(({ state }) => state === 'deleting');
  // The dump of another installation may name a tenant as deleted that is alive here, so its refusal comes first.
  const finishDeletions = async () => {
    if (dryRun) requireFinished(deleted);
    if (before.length > 0) onRepair?.();
    await purge(site, before);
  };
  const report = await recover((log) => withoutDeleted(log, deleted, site.system.tenants), finishDeletions);
  report.notes.push(...standings.flatMap(describePartialSuspension));
  if (dryRun) return report;
  const after = report.needed ? await findRevived(site) : [];
  await purge(site, after);
  await announceDeletions(site);
  const notes = [
    ...new Set(
      [...before, ...after].map(
        ({ tenant }) => `The tenant ${tenant} is deleted, and so is what was left of it or had come back.`,
      ),
    ),
  ];
  return { ...report, needed: report.needed || notes.length > 0, notes: [...report.notes, ...notes] };
}

/** The log has no suspensions, so only a person knows whether a restore has lost one, or brought an ended one back. */
function describePartialSuspension({ tenant, state, pendingIn }: Standing): string[] {
  if (state !== 'suspended' || pendingIn.length === 0) return [];
  return [
    `The tenant ${tenant} is suspended, but not in ${pendingIn.join(', ')}. Run \`tradewind tenants suspend\` or \`resume\` for it again.`,
  ];
}

/** A recovery revives a tenant whose deletion only the log had on record, and a saga whose command was still in a queue. */
async function findRevived(site: TenantSite): Promise<Standing[]> {
  const revived: Standing[] = [];
  for (const each of (await listStandings(site)).filter(isDeletion))
    if (each.state === 'deleting' || (await new Sweep(site, each.tenant, 'count').openSagas()).total > 0)
      revived.push(each);
  return revived;
}
