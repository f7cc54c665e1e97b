import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { KEYS_VARIABLE, PERSONAL_KEYS } from '@tradewind/core/privacy/keys/port.ts';
import type { ConnectionInfo } from './connection-info.ts';

/** The folder of personal keys in a data folder. A backup of the data leaves it out, and a restore leaves it alone. */
export const KEYS_FOLDER = 'personal-keys';

/** Returns the URL of the personal keys of a platform on this machine. */
export function localKeysUrl(data: string, env: Record<string, string | undefined> = {}): string {
  return env[KEYS_VARIABLE] || pathToFileURL(path.resolve(data, KEYS_FOLDER)).href;
}

/** Returns the URLs of a platform's databases by their names, with that of the personal keys among them. */
export function withKeyStore({
  databases,
  personalKeys,
}: Pick<ConnectionInfo, 'databases' | 'personalKeys'>): ConnectionInfo['databases'] {
  return personalKeys === undefined ? databases : { ...databases, [PERSONAL_KEYS]: personalKeys };
}
