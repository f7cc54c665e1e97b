import { fileURLToPath } from 'node:url';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';

/** The system that the generated files describe. */
export const shop = await loadSystem(fileURLToPath(import.meta.resolve('@tradewind/shop/system.ts')));
export const manifest = manifestOf(shop);
