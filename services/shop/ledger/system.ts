import type { System } from '@tradewind/declaration/system.ts';
import { shopInvariants } from './invariants.ts';

/** The shop as the ledger needs it, for callers that have not loaded the shop's declaration. */
export const ledgerSystem: System = { kind: 'system', name: 'shop', services: [], invariants: shopInvariants };
