import path from 'node:path';
import { createProgress, progressBlocks } from '@tradewind/client/progress.ts';
import { shellQuote } from '@tradewind/run/os/shell-quote.ts';
import type { BackupOptions } from '@tradewind/run/start/backup/back-up.ts';
import type { Command } from 'commander';
import { dataFolder } from '../../installation/local-platform.ts';
import { topologyOf } from '../../installation/topology.ts';
import { formatNumber } from '../../number-format.ts';
import { INTERRUPTED, UserError, writeResult, type CommandContext } from '../../terminal.ts';

interface Options {
  data?: string;
  topology?: string;
  replace?: true;
  json?: true;
}

const sayHowToGetKeys = (data: string) =>
  `A backup has no personal keys. The keys in the data folder stay as they are. If the folder lacks them, run \`tradewind personal-data restore-keys FILE --data ${shellQuote(data)}\`.`;

/** Copies the data of an embedded platform into a new folder. */
export function backUpFolder(folder: string, command: Command, context: CommandContext): Promise<void> {
  const { json } = command.opts<Options>();
  return withProgress(folder, command, context, async (options) => {
    const { backUp } = await import('@tradewind/run/start/backup/back-up.ts');
    const made = await backUp(options);
    const text = [
      `${options.backup} has ${made.system} as of ${made.takenAt} (${megabytes(made.bytes)} MB).`,
      ...(made.needsKeys ? ['It has no personal keys: now save those by `tradewind personal-data backup-keys`.'] : []),
    ].join('\n');
    return () => writeResult(context, json, { folder: options.backup, ...made }, () => text);
  });
}

/** Restores a backup into a data folder. */
export function restoreFolder(folder: string, command: Command, context: CommandContext): Promise<void> {
  const { json, replace } = command.opts<Options>();
  return withProgress(folder, command, context, async (options) => {
    const { restore: run } = await import('@tradewind/run/start/backup/restore.ts');
    const made = await run({ ...options, replace: replace ?? false });
    const lines = [
      `${options.data} has ${made.system} as of ${made.takenAt}.`,
      ...(made.replaced ? [`Its former data is in ${made.replaced}; remove that when you no longer need it.`] : []),
      replace
        ? 'Its workers run as soon as it starts.'
        : 'It starts with paused workers, so that a trial calls no provider.',
      ...(made.needsKeys ? [sayHowToGetKeys(options.data)] : []),
    ];
    return () => writeResult(context, json, { folder: options.data, ...made }, () => lines.join('\n'));
  });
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
      `${command.name()} is for a data folder; for one database, use your provider's backups or pg_dump: see docs/operate/backups.md`,
    );
  if (topology !== 'embedded' && topology !== 'database')
    throw new UserError(
      `${command.name()} is for the embedded topology and for clusters; docs/operate/backups.md says what to do on others`,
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
