import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { parseEnv } from 'node:util';
import type { Environment } from '../running-system/local-config.ts';

/** Returns the path of the file with a developer's local settings. */
export function envFilePath(): string {
  return path.resolve('.env');
}

/** Reads the variables of `.env`, as `node --env-file` does. A folder of that name is Python's, and has none. */
export function readEnvFile(): Environment {
  const found = statSync(envFilePath(), { throwIfNoEntry: false });
  return !found || found.isDirectory() ? {} : parseEnv(readFileSync(envFilePath(), 'utf8'));
}

/** Makes variables those of this process, since the user's code may read `process.env` itself. */
export function adoptEnvironment(env: Environment): void {
  for (const [name, value] of Object.entries(env)) if (value !== undefined) process.env[name] = value;
}
