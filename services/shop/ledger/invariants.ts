import { creditAddsUp } from './invariants/credit.ts';
import { reservationsMatch } from './invariants/reservations.ts';
import { stockAddsUp } from './invariants/stock.ts';
import { orderAudit } from './order-audit.ts';

/** What the shop's system lists as its `invariants`. */
export const shopInvariants = [orderAudit, creditAddsUp, stockAddsUp, reservationsMatch];
