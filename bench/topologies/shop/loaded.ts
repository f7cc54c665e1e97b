import path from 'node:path';
import { loadSystem, type LoadedSystem } from '@tradewind/core/systems/load.ts';

/** Loads the shop that both topologies run. */
export const loadShop = (): Promise<LoadedSystem> => loadSystem(path.join(import.meta.dirname, 'system.ts'));
