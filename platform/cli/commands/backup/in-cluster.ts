import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { backUpClusters } from '@tradewind/kubernetes/postgres/back-up.ts';
import { listToRecover, planRestore, type RestoreStep } from '@tradewind/kubernetes/postgres/plan.ts';
import { rehearseRestore } from '@tradewind/kubernetes/postgres/rehearse.ts';
import { readClusters, readDatabases } from '@tradewind/kubernetes/postgres/resources.ts';
import { restoreDatabases, RestoreUnfinished } from '@tradewind/kubernetes/postgres/restore.ts';
import { runAlone } from '@tradewind/kubernetes/postgres/work.ts';
import { recoveryCronJobOf } from '@tradewind/kubernetes/releases.ts';
import { findOwnRelease } from '../../system-file.ts';
import {
  firstLine,
  INTERRUPTED,
  UNCERTAIN,
  UncertainOutcome,
  UserError,
  writeResult,
  type CommandContext,
} from '../../terminal.ts';
import { recoverInCluster } from '../recover/in-cluster.ts';
import { formatDatabases, showWork } from './database-work.ts';

export interface RestoreOptions {
  to?: Date;
  all?: true;
  rehearse?: true;
  skipNumbers?: bigint;
  replace?: true;
  json?: true;
}

/** A recovery takes whatever is younger than this for work in flight. */
const IN_FLIGHT_MS = 5_000;

export async function backUpInCluster(
  cluster: Cluster,
  { json }: { json?: true },
  context: CommandContext,
): Promise<void> {
  const done = await showWork(context, (work) => backUpClusters(cluster, work));
  if (!done) return;
  const deleted = done.deleted.map((each) => `The failed base backup ${each} is deleted.`);
  const lines = [`The bucket has a new base backup of: ${done.clusters.join(', ')}.`, ...deleted];
  writeResult(context, json, done, () => lines.join('\n'));
}

export async function restoreInCluster(
  cluster: Cluster,
  services: string[],
  options: RestoreOptions,
  context: CommandContext,
): Promise<void> {
  checkOptions(services, options);
  const { to, rehearse: isRehearsal = false } = options;
  const recoveredBy = recoveryCronJobOf(await findOwnRelease(context.edition));
  const [clusters, databases] = await Promise.all([readClusters(cluster), readDatabases(cluster)]);
  const steps = planRestore({ clusters, databases }, { services, recoveredBy, to, isRehearsal });
  const act = () => (isRehearsal ? rehearse : restoreAndRecover)(cluster, steps, options, context);
  // The Lease covers the recovery too, so that no second restore replaces a database that is being repaired.
  await showWork(context, (work) => runAlone(cluster, work, act));
}

function checkOptions(services: string[], { to, all, rehearse, replace, skipNumbers }: RestoreOptions): void {
  if (replace)
    throw new UserError('--replace is for a data folder; in a cluster, the replaced databases are always kept');
  if (all && services.length > 0) throw new UserError('name services or give --all, not both');
  if (rehearse && skipNumbers) throw new UserError('a rehearsal changes no sequence: leave --skip-numbers out');
  if (rehearse) return;
  if (!all && services.length === 0) throw new UserError('name the services to restore, or give --all or --rehearse');
  if (!to) throw new UserError('the backups repeat the damage too: name a moment before it, such as --to 15m');
}

async function rehearse(
  cluster: Cluster,
  steps: RestoreStep[],
  { to, json }: RestoreOptions,
  context: CommandContext,
): Promise<void> {
  const begun = performance.now();
  const found = await showWork(context, (work) => rehearseRestore(cluster, { steps, to }, work));
  if (!found) return;
  const seconds = Math.round((performance.now() - begun) / 1_000);
  const verdict =
    found.faults.join('\n') || `The backups were restored and checked in ${seconds} s, and have no fault.`;
  writeResult(context, json, { ...found, seconds }, () => `${formatDatabases(found.databases)}\n${verdict}`);
  if (found.faults.length > 0) context.exit(1);
}

async function restoreAndRecover(
  cluster: Cluster,
  steps: RestoreStep[],
  { to, json, skipNumbers }: RestoreOptions,
  context: CommandContext,
): Promise<void> {
  const databases = await showWork(context, (work) =>
    restoreDatabases(cluster, { steps, to, skipNumbers }, work).catch((error: unknown) => {
      if (!(error instanceof RestoreUnfinished)) throw error;
      throw new UncertainOutcome(`${error.message}; run it again with --to ${to?.toISOString()}`);
    }),
  );
  if (!databases) return;
  if (!json) context.out(`Restored as of ${to?.toISOString()}:\n${formatDatabases(databases)}`);
  const report: string[] = [];
  const restored = listToRecover(steps);
  const args = ['recover', '--restored', ...restored];
  const asJson = json && { args: [...args, '--json'], out: (line: string) => void report.push(line) };
  const hasReport = restored.length > 0 && (await recover(cluster, { ...context, args, ...asJson }));
  // A recovery that has stopped the services prints two reports, of which the last counts.
  const parseReport = () => JSON.parse(report.slice(report.lastIndexOf('{')).join('\n') || 'null') as unknown;
  if (json) context.out(JSON.stringify({ to, databases, recovery: hasReport ? parseReport() : null }, null, 2));
}

/** Runs `tradewind recover`. Its exit codes for "nothing changed" are not passed on, since the databases have. @returns whether it has ended */
async function recover(cluster: Cluster, context: CommandContext): Promise<boolean> {
  let code = 0;
  context.err('Recovering the later writes from the log.');
  await sleep(IN_FLIGHT_MS);
  await recoverInCluster(cluster, {}, { ...context, exit: (value) => (code = value) }).catch((error: unknown) => {
    context.err(`tradewind: ${firstLine(error)}`);
    code = UNCERTAIN;
  });
  const hasEnded = code <= 1;
  if (!hasEnded)
    context.err(`The databases are restored, but not yet recovered: run \`tradewind ${context.args.join(' ')}\`.`);
  context.exit(hasEnded || code === INTERRUPTED ? code : UNCERTAIN);
  return hasEnded;
}
