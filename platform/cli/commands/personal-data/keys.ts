import { existsSync } from 'node:fs';
import path from 'node:path';
import { createProgress } from '@tradewind/client/progress.ts';
import { KEYS_VARIABLE, type KeyStore } from '@tradewind/core/privacy/keys/port.ts';
import { errorReason } from '@tradewind/run/os/error-text.ts';
import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { findInstallation } from '../../installation/find.ts';
import { formatCount } from '../../number-format.ts';
import { checkPlaceOfSecret } from '../../secret-file.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';

const WHICH_STORE = `The store is the one of the data folder, or the one that ${KEYS_VARIABLE} names. The platform may run, or be stopped.`;

const loadBackup = () => import('@tradewind/core/privacy/keys/system/backup.ts');

export function backupKeys(parent: Command, context: CommandContext): void {
  addCommand(parent, 'backup-keys <file>', {
    summary: 'save the personal keys, which no backup of the data has',
    description: `Writes all keys and erasures into a new file. The file can decrypt all personal data, so keep it apart from the backups of the data. ${WHICH_STORE}`,
    examples: ['personal-data backup-keys ~/keys-monday.jsonl'],
    exits: { 0: 'the file is complete and on the disk' },
  }).action(async (given: string, { json }: { json?: true }, command: Command) => {
    const file = path.resolve(given);
    checkPlaceOfSecret(file);
    if (!existsSync(path.dirname(file))) throw new UserError(`there is no folder ${path.dirname(file)}`);
    const { backUpKeys } = await loadBackup();
    const counts = await withKeyStore(command, context, 'read', (store, show) => backUpKeys(store, file, show));
    writeResult(context, json, { file, ...counts }, () => `${file} has ${formatCounts(counts)}.`);
  });
}

export function restoreKeys(parent: Command, context: CommandContext): void {
  addCommand(parent, 'restore-keys <file>', {
    summary: 'add the keys of a backup that the store lacks',
    description: `Checks the file, then adds its keys and erasures. No live key is removed, and no key of an erased person is added. ${WHICH_STORE}`,
    examples: ['personal-data restore-keys ~/keys-monday.jsonl --data ~/restored'],
    exits: { 0: 'the store has the keys of the backup' },
  }).action(async (given: string, { json }: { json?: true }, command: Command) => {
    const file = path.resolve(given);
    if (!existsSync(file)) throw new UserError(`there is no file ${file}`);
    const { restoreKeys: restore } = await loadBackup();
    const counts = await withKeyStore(command, context, 'write', (store, show) => restore(store, file, show));
    const lines = [
      `Read ${formatCounts(counts)}; ${formatCount(counts.leftOut, 'key')} of erased people left out.`,
      'Running services apply the erasures that are newer than this file. `tradewind ledger check` names each person whose key is still missing.',
    ];
    writeResult(context, json, { file, ...counts }, () => lines.join('\n'));
  });
}

function formatCounts({ keys, erased }: { keys: number; erased: number }): string {
  return `${formatCount(keys, 'key')} and ${formatCount(erased, 'erasure')}`;
}

/** Opens the key store itself: no route of the gateway hands out keys. */
async function withKeyStore<Result>(
  command: Command,
  context: CommandContext,
  purpose: 'read' | 'write',
  work: (store: KeyStore, onProgress: (keys: number, of: number) => void) => Promise<Result>,
): Promise<Result> {
  const given = context.env[KEYS_VARIABLE];
  if (given) return useKeyStore(given, context, work);
  await using installation = findInstallation(command, context, { mayBeStopped: true });
  return await useKeyStore(await installation.locateKeyStore(purpose), context, work);
}

async function useKeyStore<Result>(
  url: string,
  context: CommandContext,
  work: (store: KeyStore, onProgress: (keys: number, of: number) => void) => Promise<Result>,
): Promise<Result> {
  const { openKeyStore } = await import('@tradewind/core/privacy/keys/open.ts');
  const store = await openKeyStore(url).catch((error: unknown) => {
    throw new UserError(`the key store that ${KEYS_VARIABLE} names cannot be opened: ${errorReason(error)}`);
  });
  const shown = createProgress(context.screen);
  try {
    return await work(store, (done, of) => shown.show(formatCount(done, 'key'), { done, of }));
  } finally {
    shown.end();
    await store.close();
  }
}
