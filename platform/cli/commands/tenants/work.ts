import type { Share } from '@tradewind/chassis/share.ts';
import { createProgress } from '@tradewind/client/progress.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { operatorName } from '@tradewind/run/os/operator-name.ts';
import type { TenantSite } from '@tradewind/run/running-system/tenants/site.ts';
import type { Command } from 'commander';
import { findInstallation } from '../../installation/find.ts';
import { runCommandInCluster } from '../../installation/job.ts';
import { formatNumber } from '../../number-format.ts';
import { loadSystemAt, systemFileOf } from '../../system-file.ts';
import { INTERRUPTED, UserError, type CommandContext } from '../../terminal.ts';

export interface TenantWork<Result> {
  /** Whether no recovery and no other deletion may run meanwhile. */
  isExclusive?: boolean;
  run(site: TenantSite): Promise<Result>;
  print(result: Result, system: System): void;
  /** Does the work for a cluster. By default, the whole command runs there as a Job. */
  inCluster?(cluster: Cluster): Promise<void>;
}

/** Does a command's work on the databases of the platform, with the rights that `recover` has. */
export async function workOnTenants<Result>(
  command: Command,
  context: CommandContext,
  work: TenantWork<Result>,
): Promise<void> {
  await using installation = findInstallation(command, context, { mayBeStopped: true });
  if (installation.cluster) return await workInCluster(installation.cluster, context, work);
  await using servers = await installation.openAsOwner();
  const { system, access, personalKeys } = servers;
  const signal = context.interrupted();
  const shown = createProgress(context.screen);
  const onProgress = (doing: string, rows: number, share?: Share) =>
    shown.show(`${doing}: ${formatNumber(rows)}`, share);
  try {
    if (!system.tenants) throw new UserError(`the system ${system.name} has no tenants: see docs/build/tenants.md`);
    // These modules are slow to load, so they are imported lazily to keep `--help` fast.
    const { withOwnerPorts } = await import('@tradewind/run/running-system/owner-ports.ts');
    const { withTenantSite } = await import('@tradewind/run/running-system/tenants/site.ts');
    const options = {
      env: { PERSONAL_KEYS_URL: personalKeys, ...context.env },
      isExclusive: work.isExclusive === true,
      skipsOwnPorts: true,
    };
    const result = await withOwnerPorts(system, access, options, (ports) =>
      withTenantSite({ system, accessAs: access, signal, onProgress }, ports, work.run),
    ).finally(() => shown.end());
    work.print(result, system);
  } catch (error) {
    if (!signal.aborted) throw error;
    context.exit(INTERRUPTED);
  }
}

async function workInCluster(
  cluster: Cluster,
  context: CommandContext,
  { inCluster }: Pick<TenantWork<unknown>, 'inCluster'>,
): Promise<void> {
  const { edition, env } = context;
  const { name, partOf } = await loadSystemAt(systemFileOf(undefined, edition), edition);
  if (partOf !== undefined)
    throw new UserError(
      `the Job for tenants covers only ${partOf}: for ${name}, use --topology environment with the credentials of its services`,
    );
  await (inCluster?.(cluster) ??
    runCommandInCluster(
      cluster,
      { cronJob: 'recover', env: { TRADEWIND_OPERATOR: operatorName(env) ?? '' } },
      context,
    ));
}

/** Checks the argument that names a tenant. @throws UserError */
export async function checkTenant(given: string): Promise<void> {
  // These modules load zod, which `--help` does not need.
  const { id } = await import('@tradewind/messages/id.ts');
  const { subjectToId } = await import('@tradewind/chassis/auth/subject.ts');
  if (id.safeParse(given).success) return;
  throw new UserError(
    given === ''
      ? 'name the tenant'
      : `a tenant ${JSON.stringify(given)} is stored as ${subjectToId(given)}: use that name`,
  );
}
