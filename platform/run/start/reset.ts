import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { ACKNOWLEDGEMENTS_FILE, IMPORTS_FOLDER, lockDataFolder, systemOf } from '../running-system/data-folder.ts';
import { KEYS_FOLDER } from '../running-system/personal-keys.ts';
import { TRIAL_FILE } from './backup/contents.ts';
import { stopOrphan } from './postgres/pid-file.ts';

/** What a data folder stores. The keys of tokens and the console's secret stay, so that both go on working. */
const STORED = ['postgres', KEYS_FOLDER, ACKNOWLEDGEMENTS_FILE, TRIAL_FILE, IMPORTS_FOLDER];

/**
 * Empties the data folder of `tradewind start`. The data is moved aside, in the place of that of the reset before.
 * @returns the folder that now has the former data; undefined if there was none.
 * @throws FolderInUse, or an Error in one line for a user
 */
export async function resetData(data: string, say: (line: string) => void): Promise<string | undefined> {
  const system = systemOf(data);
  if (existsSync(path.join(data, 'compose')))
    throw new Error(`${data} belongs to compose, which keeps its data in volumes`);
  // The lock's mark tells our folder from another that has a PostgreSQL.
  const isOurs = ['postgres/PG_VERSION', 'system-name'].every((name) => existsSync(path.join(data, name)));
  if (system === undefined || !isOurs) return undefined;
  const { folder, release } = lockDataFolder(data, system);
  try {
    await stopOrphan(path.join(folder, 'postgres'), say);
    const aside = path.join(folder, 'before-reset');
    rmSync(aside, { recursive: true, force: true });
    mkdirSync(aside);
    for (const name of STORED.filter((each) => existsSync(path.join(folder, each))))
      renameSync(path.join(folder, name), path.join(aside, name));
    return aside;
  } finally {
    release();
  }
}
