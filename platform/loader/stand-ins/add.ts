import { registerHooks } from 'node:module';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import type { StandIn } from '@tradewind/declaration/stand-in.ts';
import { assembleSystem } from '@tradewind/declaration/system.ts';
import { loadDefault, type LoadedSystem } from '@tradewind/declaration/system/load.ts';
import { findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { deriveStandIn } from './derive.ts';

/**
 * Returns the system with a stand-in in the place of each external service.
 * @param newer for an old release, which cannot be edited: the new one, whose stand-ins it takes where it lists none.
 * @throws CodedError `declaration-invalid`, or what a stand-in's file throws
 */
export async function addStandIns(system: LoadedSystem, newer?: LoadedSystem): Promise<LoadedSystem> {
  const listed = await loadListed(system);
  const external = new Map(system.external?.map((contract) => [contract.service, contract]));
  const stray = listed.find(({ name }) => !external.has(name));
  if (stray) refuseDeclaration(`${system.name} has a stand-in for ${stray.name}, which it does not list as external`);
  const repeated = findRepeated(listed.map(({ name }) => name));
  if (repeated) refuseDeclaration(`${system.name} has two stand-ins for ${repeated}`);
  const isWanted = ({ name }: { name: string }) => external.has(name) && !listed.some((each) => each.name === name);
  if (newer) listed.push(...(await loadListed(newer)).filter(isWanted));
  const services = [...system.services, ...listed.filter((each) => each.kind === 'service')];
  const derived = [...external].flatMap(([name, contract]) => {
    const given = listed.find((each) => each.name === name);
    return given?.kind === 'service' ? [] : deriveStandIn(contract, given?.functions ?? {}, { ...system, services });
  });
  // A team that has handed a service to another has abandoned its data, and lists it as external.
  const abandoned = system.abandoned?.filter((name) => !external.has(name));
  const whole = assembleSystem({ ...system, external: [], abandoned }, [...services, ...derived]);
  return { ...system, ...whole, stoodInFor: [...external.keys()] };
}

async function loadListed({ name, file, standIns = [] }: LoadedSystem): Promise<(DeclaredService | StandIn)[]> {
  const listed = [];
  for (const each of [standIns].flat())
    if (typeof each === 'string') listed.push(await loadDefault<DeclaredService>(locate(each, file), 'service'));
    else if (['service', 'stand-in'].includes(each?.kind)) listed.push(each);
    else refuseDeclaration(`standIns of ${name} may list only standIn(…), services, and their paths or packages`);
  return listed;
}

/** Finds a file as an import in the system's file would. */
function locate(specifier: string, systemFile: string): string {
  if (specifier.startsWith('.') || path.isAbsolute(specifier)) return path.resolve(path.dirname(systemFile), specifier);
  const parentURL = pathToFileURL(systemFile).href;
  const hooks = registerHooks({ resolve: (wanted, context, next) => next(wanted, { ...context, parentURL }) });
  try {
    return fileURLToPath(import.meta.resolve(specifier));
  } catch {
    return refuseDeclaration(`the stand-in ${specifier} cannot be found: install its package, or begin a path with ./`);
  } finally {
    hooks.deregister();
  }
}
