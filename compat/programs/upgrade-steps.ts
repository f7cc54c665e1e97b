import type { Edits } from '../harness/upgrade-steps.ts';

/** The upgrade steps of the changelog, as they apply to the release's examples and to the files of its manual. */
export const UPGRADE_STEPS: Edits = {
  'express-app/system.ts': [
    ["booking, { owner: 'guestId'", "booking, { takes: 'all', owner: 'guestId'"],
    ["status, { owner: 'guestId'", "status, { shows: 'all', owner: 'guestId'"],
  ],
  'files/system.ts': [
    ["Report, { owner: 'guestId'", "Report, { takes: 'all', owner: 'guestId'"],
    ["owner: 'guestId'", "shows: 'all', owner: 'guestId'"],
  ],
  'parcels/billing/billing.ts': [['billing.InvoiceSent })', 'billing.InvoiceSent, pivot: true })']],
  'parcels/shipping/system.ts': [["['customer'], start", "['customer'], checksCaller: true, start"]],
  'tables/invoices.ts': [['fleet.Lent })', 'fleet.Lent, pivot: true })']],
  'tickets/billing.ts': [['attempts: Infinity', 'pivot: true']],
  'tickets/orders.ts': [['attempts: Infinity', 'pivot: true']],
  'tickets/subscriptions.ts': [
    ['Declined, attempts: Infinity', 'Declined, mayStay: true'],
    ['attempts: Infinity', 'pivot: true'],
  ],
  'tickets/customers.ts': [
    ['customer, own)', "customer, { ...own, shows: 'all' })"],
    [', own)', ", { ...own, takes: 'all', shows: 'all' })"],
  ],
  'tickets/office.ts': [["{ roles: ['organiser'] }", "{ roles: ['organiser'], shared: true }"]],
  'tickets/sales.ts': [
    ['orders, own)', "orders, { ...own, shows: 'all' })"],
    ["{ roles: ['organiser'] }", "{ roles: ['organiser'], shared: true }"],
    ['Unsubscribe, own)', "Unsubscribe, { ...own, takes: 'all', shows: 'all' })"],
  ],
  'tickets/shows.ts': [
    ['shared: true }', "shared: true, shows: 'all' } as const"],
    ["['organiser', 'operator'] }", "['organiser', 'operator'], shared: true, takes: 'all', shows: 'all' }"],
  ],
  'tutorial/reports.ts': [["['customer', 'operator'] }", "['customer', 'operator'], checksCaller: true }"]],
};
