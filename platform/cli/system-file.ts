import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { LoadedSystem } from '@tradewind/declaration/system/load.ts';
import type { PlatformTarget } from './target.ts';
import type { CommandContext } from './terminal.ts';

const NAMES = ['system.ts', 'system.mts', 'system.js', 'system.mjs'];
const IMPORTS_SYSTEM = /['"](tradewind|@?tradewind\/declaration\/system\.ts)['"]/;

/**
 * The file of a folder that declares a system. It is recognised by its import: a file that only happens to have such a name
 * must not be run.
 */
export function findSystemFile(folder: string): string | undefined {
  return NAMES.map((name) => path.resolve(folder, name)).find(
    (file) => existsSync(file) && IMPORTS_SYSTEM.test(readFileSync(file, 'utf8')),
  );
}

/** The file that declares the system of a platform; undefined where that is the edition's own. */
export function foreignSystemOf(place: PlatformTarget, { edition }: CommandContext): string | undefined {
  if (place.type !== 'folder') return undefined;
  const { system, systemName } = place.platform;
  return systemName === edition.system.name ? undefined : system;
}

/** Loads the system that a platform runs. @throws Error in one line */
export async function loadSystemOf(place: PlatformTarget, context: CommandContext): Promise<LoadedSystem> {
  const foreign = foreignSystemOf(place, context);
  // Both modules take a while: not for a line of help. Only a user's files need the module hooks of `loadSystemFile`.
  return foreign === undefined
    ? (await import('@tradewind/declaration/system/load.ts')).loadSystem(context.edition.system.file)
    : (await import('@tradewind/access/load-system.ts')).loadSystemFile(foreign);
}
