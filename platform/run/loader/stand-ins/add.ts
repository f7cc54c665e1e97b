import { registerHooks } from 'node:module';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { loadDefault, type LoadedSystem } from '@tradewind/core/systems/load.ts';
import type { StandIn } from '@tradewind/core/systems/stand-in.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import type { Contract } from '@tradewind/messages/contract.ts';
import { findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { deriveStandIn } from './derive.ts';

export interface StandInOptions {
  /** Whether stand-ins take the place of external services. Production must never set it. */
  withStandIns?: boolean;
  /** Whether stand-ins take the place of remote services, as a simulation needs it. */
  withoutPrograms?: boolean;
  /** For an old release, which cannot be edited: the new one, whose stand-ins it takes where it lists none. */
  newer?: LoadedSystem;
}

/**
 * Returns the system with stand-ins in the place of its external services, its remote ones, or both.
 * @throws CodedError `declaration-invalid`, or what a stand-in's file throws
 */
export async function addStandIns(
  system: LoadedSystem,
  { withStandIns = true, withoutPrograms, newer }: StandInOptions = {},
): Promise<LoadedSystem> {
  const { external = [] } = system;
  const remotes = system.services.flatMap(({ remote, contract }) => (remote ? [contract] : []));
  const own = await loadListed(system);
  checkListed(system.name, own, [...external, ...remotes]);
  const listed = [...own, ...(newer ? await loadListed(newer) : [])];
  const replaced = [...(withStandIns ? external : []), ...(withoutPrograms ? remotes : [])];
  const stoodInFor = [...new Set(replaced.map(({ service }) => service))];
  const chosen = stoodInFor.flatMap((name) => listed.find((each) => each.name === name) ?? []);
  const whole = chosen.filter((each) => each.kind === 'service');
  const context = { ...system, services: [...system.services, ...whole] };
  const derived = [...new Set(replaced)].flatMap((contract) => {
    const given = chosen.find(({ name }) => name === contract.service);
    return given?.kind === 'service' ? [] : deriveStandIn(contract, given?.functions ?? {}, context);
  });
  const stays = (name: string) => !stoodInFor.includes(name);
  // A team that has handed a service to another has abandoned its data, and lists it as external.
  const rest = {
    external: external.filter(({ service }) => stays(service)),
    abandoned: system.abandoned?.filter(stays),
  };
  const services = [...system.services.filter(({ name }) => stays(name)), ...whole, ...derived];
  const assembled = assembleSystem({ ...system, ...rest, stoodInFor }, services);
  return { ...system, ...assembled, remotes: system.services.filter(({ name }) => !stays(name)) };
}

function checkListed(system: string, listed: { name: string }[], replaceable: Contract[]): void {
  const stray = listed.find(({ name }) => !replaceable.some(({ service }) => service === name));
  if (stray)
    refuseDeclaration(`${system} has a stand-in for ${stray.name}, which it does not list as external or remote`);
  const repeated = findRepeated(listed.map(({ name }) => name));
  if (repeated) refuseDeclaration(`${system} has two stand-ins for ${repeated}`);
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
