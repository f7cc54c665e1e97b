import { fileURLToPath } from 'node:url';
import { manifestOf } from '@tradewind/engine/manifest.ts';
import { loadSystem } from '@tradewind/declaration/system/load.ts';

/** The system that the generated files describe. */
export const shop = await loadSystem(fileURLToPath(import.meta.resolve('@tradewind/shop/system.ts')));
export const manifest = manifestOf(shop);
