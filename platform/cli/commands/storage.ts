import type { Share } from '@tradewind/chassis/share.ts';
import { createProgress } from '@tradewind/client/progress.ts';
import { describeRetention, formatBytes, type StorageReport } from '@tradewind/console/storage.ts';
import { checkPeriod } from '@tradewind/core/retention/period.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { isScheduledJob } from '@tradewind/kubernetes/job/scheduled.ts';
import { retentionCronJobOf } from '@tradewind/kubernetes/releases.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import type { Blocker } from '@tradewind/upkeep/retention/blockers.ts';
import type { ServiceCounts } from '@tradewind/upkeep/retention/job.ts';
import type { PassOptions, PassReport } from '@tradewind/upkeep/retention/pass.ts';
import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../command-help.ts';
import { openServers } from '../installation/connect.ts';
import { findInstallation } from '../installation/find.ts';
import type { OwnedServers } from '../installation/installation.ts';
import { refuseSystemFile } from '../installation/refusals.ts';
import { formatNumber } from '../number-format.ts';
import { formatTable } from '../table.ts';
import { writeResult, INTERRUPTED, UserError, type CommandContext } from '../terminal.ts';
import { chooseLedgerCronJob } from './ledger/running.ts';

type ExpireOptions = Pick<PassOptions, 'dryRun' | 'whole'> & {
  json?: true;
  retention?: Duration;
  confirm?: string;
  ignoreUnseenGroups?: true;
};

/** The exit code of a pass that something has held back, or that has left old data. */
const HELD_BACK = 3;

/** `tradewind storage`: shows what the services store, and runs a pass of retention. */
export function storage(program: Command, context: CommandContext): void {
  const group = addCommandGroup(program, 'storage', {
    summary: 'see what is stored, and let old data expire',
    examples: ['storage show', 'storage expire --dry-run'],
  });

  addCommand(group, 'show', {
    summary: 'show what each service stores, how fast that grows, and what retention deletes',
    description:
      'Shows the bytes in PostgreSQL by service and kind, what the last day has written, the sagas that are due to go, and what holds retention back. Large tables are measured by a sample.',
    exits: { 0: 'shown' },
    examples: ['storage show'],
  }).action(async ({ json }: { json?: true }, command: Command) => {
    await using installation = findInstallation(command, context);
    const show = async () => {
      await using servers = await openServers(installation);
      const report = await servers.storage();
      writeResult(context, json, report, () => formatStorage(report));
    };
    await installation.runAtServers(show, async () => ({ cronJob: await chooseLedgerCronJob(context) }));
  });

  addCommand(group, 'expire [file]', {
    summary: 'delete now what is older than the retention',
    description:
      'Runs a pass of retention, which otherwise runs each hour. It works in small batches while the services go on, and can be interrupted. [file] is as for `recover`.',
    examples: ['storage expire --dry-run', 'storage expire'],
    exits: {
      0: 'the pass is done',
      2: 'failed, and the error message says why; the next pass goes on',
      [HELD_BACK]: 'old data stays, and the output says why',
      [INTERRUPTED]: 'Ctrl-C ended it; the next pass goes on',
    },
  })
    .option('--dry-run', 'only count what would go')
    .option('--retention <period>', 'with --dry-run: count for this period, such as 90d')
    .option('--confirm <period>', 'delete by this new period now, without its wait of 24 hours')
    .option('--whole', 'look at all old events again, as after a change of `closed`')
    .option('--ignore-unseen-groups', 'cut the log although Kafka hides groups, which may then miss records')
    .action(async (file: string | undefined, _: unknown, command: Command) => {
      await using installation = findInstallation(command, context, { mayBeStopped: true });
      const work = async () => {
        await using servers = await installation.openAsOwner({ file });
        await expire(servers, command.optsWithGlobals(), context);
      };
      await installation.runAtServers(work, async () => {
        refuseSystemFile(file);
        const system = await installation.loadSystem();
        requireRetention(system);
        return { cronJob: retentionCronJobOf(system) };
      });
    });
}

function requireRetention({ name, retention }: System): void {
  if (!retention)
    throw new UserError(`${name} keeps everything: give it and each service the option retention, such as '90d'`);
}

function checkOptions(system: System, { retention, dryRun, confirm }: ExpireOptions): void {
  if (retention && !dryRun) throw new UserError('--retention only counts: add --dry-run');
  if (confirm === undefined) return;
  if (dryRun) throw new UserError('a dry run confirms nothing: leave out --confirm or --dry-run');
  if (confirm !== system.retention)
    throw new UserError(
      `the retention of ${system.name} is ${system.retention}, not ${JSON.stringify(confirm)}, so nothing is confirmed`,
    );
}

async function expire(
  { system, access, personalKeys }: OwnedServers,
  options: ExpireOptions,
  context: CommandContext,
): Promise<void> {
  requireRetention(system);
  const { retention = system.retention } = options;
  checkOptions(system, options);
  checkPeriod({ ...system, retention });
  const { openRetentionJob } = await import('@tradewind/run/running-system/storage/expire.ts');
  const { runPass } = await import('@tradewind/upkeep/retention/pass.ts');
  const [job, signal, progress] = [
    await openRetentionJob({ ...system, retention }, access, personalKeys ?? context.env['PERSONAL_KEYS_URL']),
    context.interrupted(),
    createProgress(context.screen),
  ];
  const onProgress = (all: ServiceCounts[], share?: Share) => {
    const sum = (field: 'records' | 'sagas') => formatNumber(all.reduce((total, each) => total + each[field], 0));
    progress.show(`${sum('records')} records of the log and ${sum('sagas')} sagas so far`, share);
  };
  try {
    const report = await runPass(
      { ...job, signal, onProgress, ignoresUnseenGroups: options.ignoreUnseenGroups },
      { ...options, confirms: options.confirm !== undefined },
    ).finally(() => progress.end());
    writeResult(context, options.json, report, () => formatPass(report, options));
    const hasFindings = report.blockers.length + report.left.length > 0;
    if (hasFindings && !isScheduledJob(context.env.TRADEWIND_JOB, Date.now())) context.exit(HELD_BACK);
  } catch (error) {
    if (!signal.aborted) throw error;
    context.exit(INTERRUPTED);
  } finally {
    await job.stop();
  }
}

function formatStorage(report: StorageReport): string {
  const rows = report.services.flatMap(({ service, bytes, bytesADay, dueSagas, kinds }) => [
    [
      service,
      formatBytes(bytes).padStart(9),
      formatBytes(bytesADay).padStart(9),
      report.retention && dueSagas !== undefined ? formatNumber(dueSagas) : '–',
    ],
    ...kinds.map((each) => [`  ${each.kind}`, formatBytes(each.bytes).padStart(9)]),
  ]);
  return [
    formatTable(['SERVICE', '  ON DISK', ' LAST DAY', 'SAGAS DUE'], rows),
    '',
    describeRetention(report),
    ...report.blockers.map(formatBlocker),
    ...[report.pending ?? [], report.left ?? []].flat().map(escapeControls),
  ].join('\n');
}

function formatPass({ horizon, services, blockers, left, waits = [] }: PassReport, { dryRun }: ExpireOptions): string {
  const heads = ['SERVICE', 'RECORDS', 'SAGAS', 'AGGREGATES', ...(dryRun ? [] : ['OTHER STREAMS', 'RECEIPTS'])];
  const rows = services.map((each) =>
    [
      each.service,
      ...[each.records, each.sagas, each.aggregates, each.otherStreams, each.receipts].map(formatNumber),
    ].slice(0, heads.length),
  );
  const done =
    horizon > 0
      ? [
          `${dryRun ? 'This would go' : 'This has gone'}, from before ${new Date(horizon).toISOString()}:`,
          formatTable(heads, rows),
        ]
      : [];
  const staying = left.map(({ why, stream }) => escapeControls(stream ? `${why} One of them is ${stream}.` : why));
  return [...done, ...blockers.map(formatBlocker), ...staying, ...waits.map((why) => `Not yet: ${why}`)].join('\n');
}

function formatBlocker({ since, why }: Blocker): string {
  return `Nothing ${since > 0 ? `from ${new Date(since).toISOString()} on ` : ''}can expire. ${escapeControls(why)}`;
}
