import path from 'node:path';
import { loadSystem, type LoadedSystem } from '@tradewind/core/systems/load.ts';
import { declarationErrors } from '@tradewind/messages/declaration-error.ts';
import { gatherRefusals, Refusals } from '@tradewind/messages/refusals.ts';
import { DescribedFault } from './faults/describe-fault.ts';
import type { StandInOptions } from './stand-ins/add.ts';
import { noteImport } from './user-modules.ts';

export interface LoadOptions extends StandInOptions {
  /** Whether to create the parts too, which loads the engine. */
  checksRoutes?: boolean;
  /** Makes further checks, whose refusals are listed with those of the declaration. */
  alsoCheck?: (system: LoadedSystem) => Promise<void>;
}

/** The error of each file that was refused. Its modules stay loaded, so a second load would not meet their faults again. */
const refused = new Map<string, DescribedFault>();

/**
 * Loads the system that a user's file declares, and checks all that can be checked without I/O. A process calls
 * `acceptUserModules` first.
 * @throws Error with one line for each fault, with its file and line where they are known.
 */
export async function loadSystemFile(given: string, options: LoadOptions = {}): Promise<LoadedSystem> {
  const file = path.resolve(given);
  const before = refused.get(file);
  if (before) throw before;
  noteImport(file);
  return gatherRefusals(() => load(file, options)).catch((cause: unknown) => {
    const fault = new DescribedFault(cause);
    if (cause instanceof Refusals || declarationErrors.is(cause, 'declaration-invalid')) refused.set(file, fault);
    throw fault;
  });
}

async function load(
  file: string,
  { checksRoutes = true, withStandIns = false, alsoCheck, ...others }: LoadOptions,
): Promise<LoadedSystem> {
  const own = await loadSystem(file);
  const lacksPrograms = own.services.some(({ remote }) => remote && others.withoutPrograms);
  const system =
    (withStandIns && (own.external ?? own.standIns)) || lacksPrograms
      ? await (await import('./stand-ins/add.ts')).addStandIns(own, { withStandIns, ...others })
      : own;
  if (checksRoutes) (await import('@tradewind/core/systems/runtime/manifest.ts')).manifestOf(system);
  await alsoCheck?.(system);
  return system;
}
