import { creditAddsUp } from './invariants/credit.ts';
import { reservationsMatch } from './invariants/reservations.ts';
import { stockAddsUp } from './invariants/stock.ts';
import { orderAudit } from './order-audit.ts';

/** The invariants that the shop's system declares. */
export const shopInvariants = [orderAudit, creditAddsUp, stockAddsUp, reservationsMatch];
