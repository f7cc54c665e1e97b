import path from 'node:path';
import { loadSystem, type LoadedSystem } from '@tradewind/core/systems/load.ts';
import { DescribedFault } from './faults/describe-fault.ts';
import type { StandInOptions } from './stand-ins/add.ts';
import { noteImport } from './user-modules.ts';

export interface LoadOptions extends StandInOptions {
  /** Whether to create the parts too, which loads the engine. */
  checksRoutes?: boolean;
}

/**
 * Loads the system that a user's file declares, and checks all that can be checked without I/O. A process calls
 * `acceptUserModules` first.
 * @throws Error in one line, with file and line where they are known.
 */
export async function loadSystemFile(
  file: string,
  { checksRoutes = true, withStandIns = false, ...others }: LoadOptions = {},
): Promise<LoadedSystem> {
  noteImport(path.resolve(file));
  try {
    const own = await loadSystem(file);
    const lacksPrograms = own.services.some(({ remote }) => remote && others.withoutPrograms);
    const system =
      (withStandIns && (own.external ?? own.standIns)) || lacksPrograms
        ? await (await import('./stand-ins/add.ts')).addStandIns(own, { withStandIns, ...others })
        : own;
    if (checksRoutes) (await import('@tradewind/core/systems/runtime/manifest.ts')).manifestOf(system);
    return system;
  } catch (cause) {
    throw new DescribedFault(cause);
  }
}
