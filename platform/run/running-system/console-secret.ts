import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomically } from '../os/atomic-write.ts';

const FILE = 'console-secret';
const SECRET = /^[\w-]{32,}$/;

/**
 * Returns the secret of the console that serves from a data folder, and creates it if there is none. It is stored, so
 * that an open page survives a restart.
 * @returns undefined with `CONSOLE_ACCESS=open`
 */
export function openConsoleSecret(folder: string, env: Record<string, string | undefined> = {}): string | undefined {
  if (env['CONSOLE_ACCESS'] === 'open') return undefined;
  const file = path.join(folder, FILE);
  const stored = existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
  if (SECRET.test(stored)) return stored;
  const secret = randomBytes(24).toString('base64url');
  writeFileAtomically(file, `${secret}\n`, 0o600);
  return secret;
}

/** Returns the link that opens a console. The secret is in its fragment, which a browser sends to no server. */
export function consoleLink({ origin, consoleSecret }: { origin: string; consoleSecret?: string | undefined }): string {
  return `${origin}/console${consoleSecret === undefined ? '' : `#secret=${consoleSecret}`}`;
}
