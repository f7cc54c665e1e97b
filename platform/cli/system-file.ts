import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import type { LoadOptions } from '@tradewind/run/loader/load-system.ts';
import { UserError, type CommandContext } from './terminal.ts';

const ENDINGS = ['ts', 'mts', 'js', 'mjs'];
const IMPORTS_SYSTEM = /['"](tradewind|tradewind\/declaration\/system\.ts|@tradewind\/core\/systems\/system\.ts)['"]/;
const IMPORTS_COMMAND_LINE = /['"](tradewind\/cli|tradewind\/\w+\/commands|@tradewind\/cli\/index\.ts)['"]/;

/** Finds the file in a folder that declares a system. */
export function findSystemFile(folder: string): string | undefined {
  return findFile(folder, 'system', IMPORTS_SYSTEM);
}

/** Finds the file with the user's commands, beside the system's file. */
export function findCommandsFile(systemFile: string): string | undefined {
  return findFile(path.dirname(systemFile), 'commands', IMPORTS_COMMAND_LINE);
}

/** Finds a file by its name and by what it imports, so that an unrelated file of the same name is not run. */
function findFile(folder: string, name: string, imports: RegExp): string | undefined {
  return ENDINGS.map((ending) => path.resolve(folder, `${name}.${ending}`)).find(
    (file) => existsSync(file) && imports.test(readFileSync(file, 'utf8')),
  );
}

/**
 * Resolves an argument to the path of a system's file.
 * @param given a file, or the folder that has it.
 * @throws UserError
 */
export function resolveSystemFile(given: string): string {
  if (!statSync(given, { throwIfNoEntry: false })?.isDirectory()) return path.resolve(given);
  const found = findSystemFile(given);
  if (!found)
    throw new UserError(`the folder ${given} has no system.ts that imports tradewind: name the file of the system`);
  return found;
}

/**
 * Returns the file that a command's argument names, or else the system's file in the current folder, if any.
 * @throws UserError
 */
export function chooseSystemFile(given: string | undefined): string | undefined {
  return given === undefined ? findSystemFile('.') : resolveSystemFile(given);
}

/**
 * Like `chooseSystemFile`, for a command that has no default system.
 * @throws UserError
 */
export function requireSystemFile(given: string | undefined): string {
  const file = chooseSystemFile(given);
  if (!file) throw new UserError('this folder has no system.ts that imports tradewind: name the file of the system');
  return file;
}

/**
 * Returns the file of the system that a platform runs. If no platform runs,
 * `TRADEWIND_SYSTEM` and then the system's file in the current folder are preferred to the default.
 */
export function systemFileOf(
  running: { system: string; systemName: string } | undefined,
  { system: own }: CommandContext['edition'],
): string {
  if (!running) return chooseSystemFile(process.env.TRADEWIND_SYSTEM || undefined) ?? own.file;
  return running.systemName === own.name ? own.file : running.system;
}

/**
 * Loads the system that a file declares.
 * @throws Error with one line for each fault
 */
export async function loadSystemAt(
  file: string,
  edition: CommandContext['edition'],
  options?: LoadOptions,
): Promise<LoadedSystem> {
  // Both modules are imported lazily to keep `--help` fast. Only a user's files need the module hooks of
  // `loadSystemFile`.
  return file === edition.system.file
    ? (await import('@tradewind/core/systems/load.ts')).loadSystem(file)
    : (await import('@tradewind/run/loader/load-system.ts')).loadSystemFile(file, options);
}

/** Names the release of the current folder's system. */
export async function findOwnRelease(edition: CommandContext['edition']): Promise<{ name: string; partOf?: string }> {
  const file = systemFileOf(undefined, edition);
  return file === edition.system.file ? edition.system : loadSystemAt(file, edition, { checksRoutes: false });
}
