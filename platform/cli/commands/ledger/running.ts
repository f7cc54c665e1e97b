import path from 'node:path';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { ledgerCronJobOf, readReleases } from '@tradewind/kubernetes/releases.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { readProcessReports } from '../../process-reports.ts';
import { findOwnRelease } from '../../system-file.ts';
import type { PlatformTarget } from '../../target.ts';
import type { CommandContext } from '../../terminal.ts';

/** These workloads have no store of ours. */
const WITHOUT_STORE = /^(gateway|console|serve|.+-program)$/;

/** Returns the CronJob that checks the ledger of the current folder's release. */
export async function chooseLedgerCronJob({ edition }: CommandContext): Promise<string> {
  return ledgerCronJobOf(await findOwnRelease(edition));
}

/** Returns the variable that tells a Job what runs in its namespace, since a Job may not ask Kubernetes. */
export async function describeRunning(cluster: Cluster): Promise<{ RUNNING_SERVICES: string }> {
  // A user who may not list Deployments can still check the ledger.
  const workloads = await readReleases(cluster).catch(() => []);
  return { RUNNING_SERVICES: workloads.map(({ name }) => name).join() };
}

/** Finds the services and the system files that run, and that a check of this system knows nothing of. */
export async function findAlsoRunning(
  system: LoadedSystem,
  place: PlatformTarget,
  context: CommandContext,
): Promise<Pick<CheckResult, 'alsoRunning'>> {
  const running = await listRunning(place, context);
  const known = [...system.services.map(({ name }) => name), ...(system.external ?? []).map(({ service }) => service)];
  const names = new Set(running.map(({ service }) => service));
  const services = [...names].filter((name) => !known.includes(name) && !WITHOUT_STORE.test(name));
  const loaded = new Set(running.flatMap(({ systemFile }) => systemFile ?? []));
  // An application may run the compiled form of the same file.
  const files = [...loaded].filter((file) => path.parse(file).name !== path.parse(system.file).name);
  return services.length + files.length > 0 ? { alsoRunning: { services, files } } : {};
}

/** A platform on this machine announces its system's file, so its check leaves nothing out. */
async function listRunning(
  place: PlatformTarget,
  context: CommandContext,
): Promise<{ service: string; systemFile?: string | undefined }[]> {
  if (place.type !== 'database')
    return (context.env.RUNNING_SERVICES?.match(/[^,]+/g) ?? []).map((service) => ({ service }));
  // The ledger is also checked while no process serves.
  const reports = await readProcessReports(place, context).catch(() => []);
  return reports.flatMap((report) => ('error' in report ? [] : [report]));
}
