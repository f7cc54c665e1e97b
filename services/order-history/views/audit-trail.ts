import { customers } from '@tradewind/contracts/customers.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { orders } from '@tradewind/contracts/orders.ts';
import { payments } from '@tradewind/contracts/payments.ts';
import { view, type ViewedEvent } from 'tradewind';
import { findActor } from '../domain/actor.ts';
import { auditEntry, kindOf, type AuditEntry } from '../domain/audit-entry.ts';
import { summarize, toldEvents, type ToldData } from '../domain/summary.ts';
import { releasedAuditTrail } from './released-tables.ts';

/**
 * An entry for each event of an order, in any service. The view only appends, so a saga that resends its step for hours costs
 * no more for each event than any other.
 */
export const auditTrail = view('audit-trail', {
  from: [orders, customers, inventory, payments],
  row: auditEntry,
  key: 'orderId',
  appends: true,
  // Revision 0 has stored a row for each event, by `orderId`. Those rows are read as entries.
  revision: 1,
  replaces: releasedAuditTrail,
  on: toldEvents(toEntry),
});

function toEntry(_: AuditEntry | undefined, data: ToldData, event: ViewedEvent): AuditEntry {
  return {
    orderId: data.orderId,
    kind: kindOf(event.stream),
    version: event.version,
    time: event.time,
    type: event.wireType,
    id: event.id,
    causation: event.causationId,
    actor: findActor(data, event),
    summary: summarize(event.type, data),
  };
}
