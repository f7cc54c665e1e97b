import { loadSystem } from '@tradewind/core/systems/load.ts';
import { shopFile } from './file.ts';

/** The shop with the code of all its services. */
export const shop = await loadSystem(shopFile);
