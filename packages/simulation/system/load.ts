import path from 'node:path';
import { loadDefault, type LoadedSystem } from '@tradewind/core/systems/load.ts';
import type { Workload } from '@tradewind/core/systems/workload.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Driver } from '../driver.ts';
import { toSimulated, type SimulatedSystem } from '../simulated-system.ts';

/** Loads the workload that a system names. @throws CodedError `declaration-invalid`, or what its file throws */
export async function withWorkload(system: LoadedSystem): Promise<SimulatedSystem> {
  return toSimulated(system, await loadWorkload(system));
}

/** @returns undefined if the system names none. @throws as `withWorkload` */
export async function loadWorkload({ name, file, workload }: LoadedSystem): Promise<Workload | Driver | undefined> {
  if (typeof workload === 'string')
    return loadDefault<Workload | Driver>(path.resolve(path.dirname(file), workload), 'workload', 'driver');
  if (workload !== undefined && workload?.kind !== 'workload')
    refuseDeclaration(`the workload of ${name} must be made by workload(…), or be the path of a file that exports one`);
  return workload;
}
