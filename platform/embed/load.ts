import { readFileSync, statSync } from 'node:fs';
import module from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { isUsersFile } from '@tradewind/access/user-modules.ts';
import { assembleSystem, type System, type SystemDeclaration } from '@tradewind/declaration/system.ts';
import { loadSystem } from '@tradewind/declaration/system/load.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';

/** Matches a relative path in quotes: an import, or the file of a service. */
const RELATIVE_PATH = /['"](\.\.?\/[^'"\n]+\.m?[jt]s)['"]/g;

/** Matches the module that imports a system's file: in a clone, and in an installed package. */
const LOADER = /\/(declaration\/system\/load\.ts|platform\/node\/locations\.js)$/;

/** What each file has last been loaded as, with the times at which it and its imports had been written by then. */
const loaded = new Map<string, { written: string; system: System }>();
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

/** Loads a system. Node.js keeps each module for good, so after an edit the user's files are imported under new URLs. */
async function loadLatest(file: string): Promise<System> {
  const [written, before] = [listWriteTimes(file), loaded.get(file)];
  if (before?.written === written) return before.system;
  const query = `?reload=${(reloads += 1)}`;
  const hooks =
    before &&
    module.registerHooks({
      resolve(specifier, context, nextResolve) {
        const found = nextResolve(specifier, context);
        const { parentURL = '' } = context;
        const isOfSystem = parentURL.endsWith(query) || LOADER.test(parentURL);
        return isOfSystem && isUsersFile(found.url) && !found.url.includes('?')
          ? { ...found, url: found.url + query }
          : found;
      },
    });
  const system = await loadSystem(file).finally(() => hooks?.deregister());
  loaded.set(file, { written, system });
  return system;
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
