import { InvalidArgumentError, type Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { findInstallation } from '../../installation/find.ts';
import { INTERRUPTED, UNCERTAIN, UserError, type CommandContext } from '../../terminal.ts';
import { backUpFolder, restoreFolder } from './data-folder.ts';
import { backUpInCluster, restoreInCluster, type RestoreOptions } from './in-cluster.ts';
import { parseMoment } from './moment.ts';

const FAILED = 'it was refused or failed, and nothing changed; the error message says why';

/** `tradewind backup`: copies the data of an embedded platform into a new folder, or that of a cluster into its bucket. */
export function backup(program: Command, context: CommandContext): void {
  addCommand(program, 'backup [folder]', {
    summary: 'save the data of an embedded platform or of a cluster, also while it runs',
    description:
      'Writes all databases, as they are at one moment, and the key that signs tokens into a new or empty folder. The platform goes on serving, or may be stopped. Personal keys are left out: see `personal-data backup-keys`. ' +
      'In a cluster it takes no folder, and adds a base backup to the daily ones in the bucket, and deletes the failed ones.',
    examples: ['backup ~/monday', 'backup /mnt/backups/$(date +%F) --data ./mine', 'backup --topology kubernetes'],
    exits: {
      0: 'the backup is complete and on the disk',
      2: FAILED,
      [INTERRUPTED]: 'Ctrl-C ended it, and nothing changed',
    },
  }).action((folder: string | undefined, options: { json?: true }, command: Command) => {
    const { cluster } = findInstallation(command, context, { mayBeStopped: true });
    if (!cluster) return backUpFolder(folder ?? '', command, context);
    if (folder !== undefined) throw new UserError('in a cluster, a backup goes to the bucket: leave the folder out');
    return backUpInCluster(cluster, options, context);
  });
}

/** `tradewind restore`: restores a backup into a data folder, or takes databases in a cluster back in time. */
export function restore(program: Command, context: CommandContext): void {
  addCommand(program, 'restore [folder-or-services...]', {
    summary: "make a data folder of a backup, or restore services' databases in a cluster",
    description:
      'Checks every file of a backup, and puts its data into the data folder. No platform may be running on that folder. Data that was written after the backup is not restored. ' +
      'In a cluster it restores the databases of the named services from the bucket, keeps the replaced ones under other names, and runs `recover`, which brings the later writes back from the log.',
    examples: [
      'restore ~/monday --data ~/restored',
      'restore ~/monday --replace',
      'restore --all --to 15m --topology kubernetes',
      'restore --rehearse --topology kubernetes',
    ],
    exits: {
      0: 'the data is restored, or the rehearsal has found no fault',
      1: 'the recovery reports a loss, or the rehearsal a fault',
      2: FAILED,
      [UNCERTAIN]: 'databases were replaced, but the work is not finished; the error message says what to run',
      [INTERRUPTED]: 'Ctrl-C ended it; nothing changed, unless it says so',
    },
  })
    .option('--replace', 'if the data folder has data, move that into its subfolder replaced-TIME')
    .option(
      '--to <time>',
      'in a cluster: a moment before the damage, such as 2030-01-31T14:05:00Z, or 15m for that long ago',
      (text) => parseMoment(text, Date.now()),
    )
    .option('--all', 'in a cluster: restore all services of the release, but not the personal keys')
    .option(
      '--skip-numbers <count>',
      'in a cluster: each sequence of your own tables skips at least this many numbers; for sequences that were dropped',
      parseCount,
    )
    .option('--rehearse', 'in a cluster: only restore into a scratch cluster, check that, and remove it')
    .action((names: string[], options: RestoreOptions, command: Command) => {
      const { cluster } = findInstallation(command, context, { mayBeStopped: true });
      if (cluster) return restoreInCluster(cluster, names, options, context);
      if (options.to ?? options.all ?? options.rehearse)
        throw new UserError('--to, --all and --rehearse are for a cluster: add --topology kubernetes');
      if (options.skipNumbers) throw new UserError('--skip-numbers is for a cluster: add --topology kubernetes');
      if (names.length > 1) throw new UserError('name only one folder of a backup');
      return restoreFolder(names[0] ?? '', command, context);
    });
}

function parseCount(text: string): bigint {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Write a whole number above 0, such as 10000.');
  return BigInt(text);
}
