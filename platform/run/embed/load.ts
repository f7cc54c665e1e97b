import { readFileSync, statSync } from 'node:fs';
import module from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { assembleSystem, type System, type SystemDeclaration } from '@tradewind/core/systems/system.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { isUsersFile } from '../loader/user-modules.ts';

/** Matches a relative path in quotes: an import, or the file of a service. */
const RELATIVE_PATH = /['"](\.\.?\/[^'"\n]+\.m?[jt]s)['"]/g;

/** Matches the module that imports a system's file: in a clone, and in an installed package. */
const LOADER = /\/(core\/systems\/load\.ts|platform\/node\/locations\.js)$/;

/** The last load of each file, with the times at which it and its imports had been written by then. */
const loads = new Map<string, { written: string; system: Promise<System> }>();
let reloads = 0;

/**
 * Returns the system that `embed` was given.
 * @throws CodedError `declaration-invalid`, or what a file throws
 */
export async function toSystem(given: SystemDeclaration | string | URL): Promise<System> {
  if (typeof given === 'string' && !given.startsWith('file:')) return loadLatest(path.resolve(given));
  if (typeof given === 'string' || given instanceof URL) return loadLatest(fileURLToPath(given));
  if (given?.kind !== 'system') refuseDeclaration('embed takes a system, or the path of the file that declares one');
  const services = given.services.map((each) =>
    typeof each === 'string'
      ? refuseDeclaration(
          `${given.name} names the service ${each} by its path: import it, or give embed the system's path`,
        )
      : each,
  );
  return assembleSystem(given, services);
}

/** Loads a system, unless its files are unchanged. The loads of one file end in their order, so that the last edit wins. */
function loadLatest(file: string): Promise<System> {
  const [written, before] = [listWriteTimes(file), loads.get(file)];
  const again = () => loadAgain(file);
  const system = before
    ? before.system.then((same) => (before.written === written ? same : again()), again)
    : loadSystem(file);
  loads.set(file, { written, system });
  return system;
}

/** Node.js keeps each module for good, also one that has failed, so the user's files are imported under new URLs. */
function loadAgain(file: string): Promise<System> {
  const query = `?reload=${(reloads += 1)}`;
  const hooks = module.registerHooks({
    resolve(specifier, context, nextResolve) {
      const found = nextResolve(specifier, context);
      const { parentURL = '' } = context;
      const isOfSystem = parentURL.endsWith(query) || LOADER.test(parentURL);
      return isOfSystem && isUsersFile(found.url) && !found.url.includes('?')
        ? { ...found, url: found.url + query }
        : found;
    },
  });
  return loadSystem(file).finally(() => hooks.deregister());
}

/** Lists when a file was written, and each file that it reaches by relative paths. */
function listWriteTimes(first: string): string {
  const times: number[] = [];
  const files = new Set([first]);
  for (const file of files) {
    const stats = statSync(file, { throwIfNoEntry: false });
    times.push(stats?.mtimeMs ?? 0);
    for (const [, relative = ''] of stats?.isFile() ? readFileSync(file, 'utf8').matchAll(RELATIVE_PATH) : [])
      files.add(path.resolve(path.dirname(file), relative));
  }
  return times.join();
}
