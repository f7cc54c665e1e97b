import path from 'node:path';
import { loadSystem, type LoadedSystem } from '@tradewind/declaration/system/load.ts';
import { DescribedFault } from './faults/describe-fault.ts';
import { noteImport } from './user-modules.ts';

/**
 * Loads the system that a user's file declares, and checks all that can be checked without I/O. A process calls
 * `acceptUserModules` first.
 * @param options.checksRoutes whether to create the parts too, which loads the engine.
 * @throws Error in one line, with file and line where they are known.
 */
export async function loadSystemFile(file: string, { checksRoutes = true } = {}): Promise<LoadedSystem> {
  noteImport(path.resolve(file));
  try {
    const system = await loadSystem(file);
    if (checksRoutes) (await import('@tradewind/engine/manifest.ts')).manifestOf(system);
    return system;
  } catch (cause) {
    throw new DescribedFault(cause);
  }
}
