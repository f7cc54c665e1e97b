import { createProgress } from '@tradewind/client/progress.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import { DeletionUnfinished } from '@tradewind/run/running-system/tenants/unfinished.ts';
import { formatReport, needsPerson } from '@tradewind/upkeep/recovery/system/format.ts';
import type { SystemProgress } from '@tradewind/upkeep/recovery/system/options.ts';
import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { findInstallation } from '../../installation/find.ts';
import type { OwnedServers } from '../../installation/installation.ts';
import { refuseSystemFile, ServicesRun } from '../../installation/refusals.ts';
import { formatNumber } from '../../number-format.ts';
import {
  firstLine,
  INTERRUPTED,
  UncertainOutcome,
  UserError,
  writeResult,
  type CommandContext,
} from '../../terminal.ts';
import { wholeNumberParser } from '../../whole-number.ts';
import { NOT_DONE, recoverInCluster } from './in-cluster.ts';

interface Options {
  dryRun?: true;
  full?: true;
  acceptLoss?: true;
  acceptShortRestore?: true;
  drill?: true;
  restored?: string[];
  trustDatabase?: string[];
  rewind?: string[];
  partitions?: number;
  only?: string[];
  servicesStopped?: true;
  json?: true;
}

const PHASES: Record<SystemProgress['phase'], string> = {
  events: 'comparing the log with the database',
  sagas: 'comparing the sagas with their effects',
  survey: 'comparing the database with the log',
  fill: 'filling the log',
  rewind: 'finding the places of its consumers',
  resend: 'looking for lost commands of its reactions',
};

/** `tradewind recover`: repairs a platform after a database or the log was lost, or restored from a backup. */
export function recover(program: Command, context: CommandContext): void {
  addCommand(program, 'recover [file]', {
    summary: 'repair the platform after a database or the log was put back or lost, or raise its partitions',
    description:
      'Brings each restored database up to date from the log. Only its service is held meanwhile, and only what followed its backup is read. It changes nothing if all agrees. ' +
      'If the log has lost events, it compares everything, stops all services, and fills the log from the databases. It also works on the data folder of a stopped platform; [file] is then your system.ts, as for `start`.',
    examples: ['recover --dry-run', 'recover', 'recover --full', 'recover --rewind orders', 'recover --partitions 12'],
    exits: {
      0: 'there was nothing to recover, or all is recovered',
      1: 'nothing more can be recovered, but something is newly lost or needs a person',
      2: 'it was refused or failed, and nothing changed; the error message says why',
      [NOT_DONE]:
        'there is something to recover, and nothing changed: a dry run, or the services must be stopped first',
      4: 'it failed midway, or must wait for a queue; run it again, and it goes on',
      [INTERRUPTED]: 'Ctrl-C ended it; run it again, and it goes on',
    },
  })
    .option('--dry-run', 'only say what it would do; the services go on')
    .option('--full', 'compare all that was ever stored, and stop all services if there is something to repair')
    .option(
      '--restored <service...>',
      'name the restored services, so that no other is held for a recent move, or a failover that may have lost commits',
    )
    .option(
      '--accept-loss',
      'let a service go on without events that it has published: the log has dropped them, or its database has others in their place',
    )
    .option(
      '--accept-short-restore',
      'in a cluster: go on although a PostgreSQL cluster was restored without the last writes in its backups',
    )
    .option(
      '--drill',
      'the databases are copies, and the original still runs: pause all workers, and accept a short restore',
    )
    .option(
      '--trust-database <service...>',
      "take the databases of these services for this installation's, although they seem to have another history than the log",
    )
    .option(
      '--rewind <service...>',
      'rewind the consumers of these services and rebuild their views, even if all agrees',
    )
    .option(
      '--partitions <number>',
      'raise the partitions of the topics on Kafka, which are emptied and filled again during the stop',
      wholeNumberParser(1, 256),
    )
    .option('--only <service...>', 'with --partitions: raise only the topics of these services')
    .option(
      '--services-stopped',
      'confirm that you have stopped all services; only for --topology environment, and for a further release in a cluster',
    )
    .action(async (file: string | undefined, options: Options, command: Command) => {
      if (options.only && !options.partitions)
        throw new UserError('--only chooses the topics to raise: add --partitions');
      await using installation = findInstallation(command, context, { mayBeStopped: true });
      if (installation.cluster) {
        refuseSystemFile(file);
        return await admitAndRecover(installation.cluster, options, context);
      }
      await using servers = await installation.openAsOwner({ file, servicesStopped: options.servicesStopped });
      requireServices(servers.system, options.rewind);
      requireDeclared(servers.system, '--restored', options.restored);
      requireDeclared(servers.system, '--trust-database', options.trustDatabase);
      if (options.drill && !options.dryRun) await pauseDrill(servers, context);
      await recoverAt(servers, options, context);
    });
}

async function admitAndRecover(cluster: Cluster, options: Options, context: CommandContext): Promise<void> {
  const { admitRestored } = await import('@tradewind/kubernetes/postgres/admit.ts');
  if (!(await admitRestored(cluster, options))) return recoverInCluster(cluster, options, context);
  const verdict = options.dryRun ? 'The processes may work on this database.' : 'The processes work on this database.';
  writeResult(context, options.json, { needed: false }, () => `${verdict} One database needs no other recovery.`);
}

async function pauseDrill({ system, access }: OwnedServers, { err }: CommandContext): Promise<void> {
  const { pauseCopy } = await import('@tradewind/run/running-system/pause-copy.ts');
  await pauseCopy(system, access, err);
}

function requireServices({ services }: System, names: string[] = []): void {
  const readers = services.filter(({ needs }) => needs.groups.length > 0).map(({ name }) => name);
  const stray = names.find((name) => !readers.includes(name));
  if (stray !== undefined)
    throw new UserError(
      `--rewind: ${stray} is not a service that reads the log; these services do: ${readers.join(', ') || 'none'}`,
    );
}

function requireDeclared({ services }: System, flag: string, names: string[] = []): void {
  const stray = names.find((name) => !services.some((each) => each.name === name));
  if (stray !== undefined) throw new UserError(`${flag}: the system has no service ${stray}`);
}

async function recoverAt(
  servers: OwnedServers,
  { json, dryRun, full, acceptLoss, restored, trustDatabase, rewind, partitions, only }: Options,
  context: CommandContext,
): Promise<void> {
  // This module is slow to load, so it is imported lazily to keep `--help` fast.
  const { recoverPlatform } = await import('@tradewind/run/running-system/recovery.ts');
  const signal = context.interrupted();
  const shown = createProgress(context.screen);
  const { services } = servers;
  const progress = { isPaused: false, hasBegun: false };
  const stopServices = async () => {
    progress.isPaused = true;
    await services?.pause();
    shown.say('The services are stopped until the recovery ends.');
  };
  try {
    const report = await recoverPlatform(servers.system, servers.access, {
      dryRun,
      full,
      acceptLoss,
      restored,
      trustDatabase,
      rewind,
      partitions,
      only,
      signal,
      env: { PERSONAL_KEYS_URL: servers.personalKeys, ...context.env },
      stopServices: services && stopServices,
      onRepair: () => (progress.hasBegun = true),
      onStep: (step) => shown.say(step),
      onProgress: ({ service, phase, done, total }) =>
        shown.show(`${service}: ${PHASES[phase]}, ${formatNumber(done)} read`, total ? { done, of: total } : undefined),
    }).finally(() => shown.end());
    writeResult(context, json, report, () => formatReport(report).map(escapeControls).join('\n'));
    context.exit(exitCodeOf(report));
  } catch (error) {
    if (!signal.aborted) throw explain(error, progress.hasBegun);
    if (progress.hasBegun) context.err('The recovery is not finished. Run it again, and it goes on.');
    context.exit(INTERRUPTED);
  } finally {
    if (progress.isPaused)
      await services?.resume().catch((error: unknown) => {
        throw progress.hasBegun ? new UncertainOutcome(firstLine(error)) : error;
      });
  }
}

function exitCodeOf(report: SystemReport): number {
  if (report.dryRun && report.needed) return NOT_DONE;
  return report.unfinished ? 4 : Number(needsPerson(report));
}

function explain(error: unknown, hasBegun: boolean): unknown {
  if (error instanceof ServicesRun || error instanceof DeletionUnfinished)
    return new UncertainOutcome(error.message, NOT_DONE);
  return hasBegun
    ? new UncertainOutcome(`the recovery is not finished: ${firstLine(error)}; run it again, and it goes on`)
    : error;
}
