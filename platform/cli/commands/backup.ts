import path from 'node:path';
import { createProgress, progressBlocks } from '@tradewind/client/progress.ts';
import type { BackupOptions } from '@tradewind/start/backup/back-up.ts';
import type { Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { dataFolder } from '../local-platform.ts';
import { formatNumber } from '../number-format.ts';
import { topologyOf } from '../target.ts';
import { INTERRUPTED, UserError, writeResult, type CommandContext } from '../terminal.ts';

interface Options {
  data?: string;
  topology?: string;
  replace?: true;
  json?: true;
}

const FAILED = 'it was refused or failed, and nothing changed; the error message says why';
const INTERRUPTED_MEANING = 'Ctrl-C ended it, and nothing changed';
const NEEDS_KEYS =
  'A backup has no personal keys. The keys in the data folder stay as they are. If the folder lacks them, run `tradewind personal-data restore-keys`.';

/** `tradewind backup`: copies the data of an embedded platform into a new folder. */
export function backup(program: Command, context: CommandContext): void {
  addCommand(program, 'backup <folder>', {
    summary: 'save the data of an embedded platform, also while it runs',
    description:
      'Writes all databases, as they are at one moment, and the key that signs tokens into a new or empty folder. The platform goes on serving, or may be stopped. Personal keys are left out: see `personal-data backup-keys`.',
    examples: ['backup backups/monday', 'backup /mnt/backups/$(date +%F) --data ./mine'],
    exits: { 0: 'the backup is complete and on the disk', 2: FAILED, [INTERRUPTED]: INTERRUPTED_MEANING },
  }).action((folder: string, { json }: Options, command: Command) =>
    withProgress(folder, command, context, async (options) => {
      const { backUp } = await import('@tradewind/start/backup/back-up.ts');
      const made = await backUp(options);
      const text = [
        `${options.backup} has ${made.system} as of ${made.takenAt} (${megabytes(made.bytes)} MB).`,
        ...(made.needsKeys
          ? ['It has no personal keys: now save those by `tradewind personal-data backup-keys`.']
          : []),
      ].join('\n');
      return () => writeResult(context, json, { folder: options.backup, ...made }, () => text);
    }),
  );
}

/** `tradewind restore`: restores a backup into a data folder. */
export function restore(program: Command, context: CommandContext): void {
  addCommand(program, 'restore <folder>', {
    summary: 'make a data folder of a backup',
    description:
      'Checks every file of a backup, and puts its data into the data folder. No platform may be running on that folder. Data that was written after the backup is not restored.',
    examples: ['restore backups/monday --data ./restored', 'restore backups/monday --replace'],
    exits: { 0: 'the data folder is ready for `tradewind start`', 2: FAILED, [INTERRUPTED]: INTERRUPTED_MEANING },
  })
    .option('--replace', 'if the data folder has data, move that into its subfolder replaced-TIME')
    .action((folder: string, { json, replace }: Options, command: Command) =>
      withProgress(folder, command, context, async (options) => {
        const { restore: run } = await import('@tradewind/start/backup/restore.ts');
        const made = await run({ ...options, replace: replace ?? false });
        const lines = [
          `${options.data} has ${made.system} as of ${made.takenAt}.`,
          ...(made.replaced ? [`Its former data is in ${made.replaced}; remove that when you no longer need it.`] : []),
          ...(made.needsKeys ? [NEEDS_KEYS] : []),
        ];
        return () => writeResult(context, json, { folder: options.data, ...made }, () => lines.join('\n'));
      }),
    );
}

/**
 * Runs work while it shows a progress line.
 * @param work returns a function that prints its result once the progress line has ended.
 */
async function withProgress(
  folder: string,
  command: Command,
  context: CommandContext,
  work: (options: BackupOptions) => Promise<() => void>,
): Promise<void> {
  const options = command.optsWithGlobals<Options>();
  const [{ data }, topology] = [options, topologyOf(options, context.env)];
  // A restore makes a new data folder, so a missing one does not point to DATABASE_URL.
  const isMeant = command.name() === 'backup' || (options.topology ?? context.env.TOPOLOGY);
  if (topology === 'database' && isMeant)
    throw new UserError(
      `${command.name()} is for a data folder; for one database, use your provider's backups or pg_dump: see docs/operate/serve.md`,
    );
  if (topology !== 'embedded' && topology !== 'database')
    throw new UserError(
      `${command.name()} is for the embedded topology; docs/operate/backups.md says what to do on others`,
    );
  if (folder === '') throw new UserError('name the folder of the backup');
  const signal = context.interrupted();
  const shown = createProgress(context.screen);
  try {
    const print = await work({
      data: dataFolder(data, context.env),
      backup: path.resolve(folder),
      signal,
      say: (line) => shown.say(line),
      onProgress: (bytes, of) =>
        shown.show(`${progressBlocks(bytes, of)} ${megabytes(bytes)}/${megabytes(of)} MB`, { done: bytes, of }),
    }).finally(() => shown.end());
    print();
  } catch (error) {
    if (!signal.aborted) throw error;
    context.exit(INTERRUPTED);
  }
}

function megabytes(bytes: number): string {
  return formatNumber(Math.round(bytes / 1e6));
}
