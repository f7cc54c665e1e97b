import { fileURLToPath } from 'node:url';
import { manifestOf, type Manifest } from '@tradewind/declaration/manifest.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { loadSystem } from '@tradewind/declaration/system/load.ts';

/** A system with its manifest: processes are made from the first, plans from the second. */
export interface SimulatedSystem extends System {
  manifest: Manifest;
}

export function toSimulated(system: System): SimulatedSystem {
  return { ...system, manifest: manifestOf(system) };
}

export const shop = toSimulated(await loadSystem(fileURLToPath(import.meta.resolve('@tradewind/shop/system.ts'))));
