import { fileURLToPath } from 'node:url';
import { manifestOf } from '@tradewind/declaration/manifest.ts';
import { loadSystem } from '@tradewind/declaration/system/load.ts';

/** The system that the generated files describe. */
export const shop = await loadSystem(fileURLToPath(new URL('../../services/shop/system.ts', import.meta.url)));
export const manifest = manifestOf(shop);
