import { fileURLToPath } from 'node:url';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { check, type CheckOptions } from '@tradewind/upkeep/ledger/check.ts';
import type { LedgerSources } from '@tradewind/upkeep/ledger/sources.ts';
import { asShopResult, type ShopCheckResult } from '../summary.ts';

export const shop = await loadSystem(fileURLToPath(new URL('../../system.ts', import.meta.url)));

export async function checkShop(sources: LedgerSources, options: CheckOptions): Promise<ShopCheckResult> {
  return asShopResult(await check(shop, sources, options));
}

/** The invariants that a sample run does not exercise. The tests of packages/upkeep/ledger and of corrections cover them. */
export const NOT_CONCERNED = ['acknowledged-writes-exist', 'refunds-add-up'];
