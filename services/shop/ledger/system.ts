import { fileURLToPath } from 'node:url';
import { loadSystem } from '@tradewind/declaration/system/load.ts';

/** The shop, for callers that have not loaded its declaration. */
export const ledgerSystem = await loadSystem(fileURLToPath(new URL('../system.ts', import.meta.url)));
