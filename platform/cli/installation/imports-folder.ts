import { hash } from 'node:crypto';
import { homedir } from 'node:os';
import path from 'node:path';

/**
 * Returns the folder for the journals of an installation that has no data folder.
 * @param identity tells the installation from all others
 */
export function importsFolderOf(identity: unknown, env: NodeJS.ProcessEnv): string {
  const state = env.XDG_STATE_HOME || path.join(homedir(), '.local/state');
  return path.join(state, 'tradewind/imports', hash('sha256', JSON.stringify(identity)).slice(0, 16));
}
