import { existsSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { DeclaredService } from '../services/service.ts';
import { assembleSystem, type System, type SystemDeclaration } from './system.ts';

export interface LoadedSystem extends System {
  /** The absolute path of the file that declares the system. */
  file: string;
  /** The absolute path of each service that has a file of its own, by service name. */
  serviceFiles: ReadonlyMap<string, string>;
}

/** Loads a system and all of its services. @throws CodedError `declaration-invalid`, or what a file throws */
export async function loadSystem(given: string): Promise<LoadedSystem> {
  const file = path.resolve(given);
  const declaration = await loadDefault<SystemDeclaration>(file, 'system');
  const { services, serviceFiles } = await loadListed(file, declaration);
  return { ...assembleSystem(declaration, services), ...locateConsolePages(file, declaration), file, serviceFiles };
}

/**
 * Loads the services of a system, or the one service that a file declares, without checking them against each other.
 * @throws as `loadSystem`
 */
export async function loadServices(
  file: string,
): Promise<
  { kind: 'system' | 'service'; services: DeclaredService[] } & Partial<
    Record<'abandoned' | 'warnings', readonly string[] | undefined>
  >
> {
  const declared = await loadDefault<SystemDeclaration | DeclaredService>(file, 'system', 'service');
  const { services } = declared.kind === 'system' ? await loadListed(file, declared) : { services: [declared] };
  const { kind, abandoned, warnings } = declared;
  return { kind, services, abandoned, warnings };
}

async function loadListed(file: string, declaration: SystemDeclaration) {
  const services: DeclaredService[] = [];
  const serviceFiles = new Map<string, string>();
  for (const each of declaration.services) {
    if (typeof each !== 'string') {
      if (each?.kind !== 'service') refuseDeclaration(`${file} lists something that is neither a service nor a path`);
      services.push(each);
      continue;
    }
    const its = path.resolve(path.dirname(file), each);
    const declared = await loadService(its);
    services.push(declared);
    serviceFiles.set(declared.name, its);
  }
  return { services, serviceFiles };
}

/** Resolves the path of the system's console pages to an absolute one. */
function locateConsolePages(file: string, { console: pages }: SystemDeclaration): Pick<System, 'console'> {
  if (pages === undefined) return {};
  if (typeof pages !== 'string') refuseDeclaration(`the option console of ${file} must be the path of a file`);
  return { console: path.resolve(path.dirname(file), pages) };
}

/** Loads one service, and none of the others. @throws as `loadSystem` */
function loadService(file: string): Promise<DeclaredService> {
  return loadDefault(file, 'service');
}

/**
 * Loads the service called `name` from a file that declares either that service or a system that has it.
 * @throws as `loadSystem`
 */
export async function loadNamedService(file: string, name: string): Promise<DeclaredService> {
  const { services, warnings = [] } = await loadServices(file);
  const found =
    services.find((each) => each.name === name) ?? refuseDeclaration(`${file} has no service ${name} any more`);
  // No process runs the system as a whole, so each service tells its warnings.
  return { ...found, warnings: [...(found.warnings ?? []), ...warnings] };
}

/**
 * Imports a file's default export, which must be of one of these kinds.
 * @throws as `loadSystem`
 */
export async function loadDefault<T extends { kind: string }>(file: string, ...kinds: T['kind'][]): Promise<T> {
  const [kind] = kinds;
  if (!existsSync(file)) refuseDeclaration(`there is no file ${file}, which should declare a ${kind}`);
  const { default: declared } = (await import(pathToFileURL(file).href)) as { default?: T };
  if (!declared || !kinds.includes(declared.kind))
    refuseDeclaration(`${file} must end with: export default ${kind}(…)`);
  return declared;
}
