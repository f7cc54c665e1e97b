import { createHmac } from 'node:crypto';
import { aggregate, contract, get, id, post, service, view, webhook, z } from 'tradewind';

const lease = z.object({ berthId: id, skipper: id });
const payment = z.object({ berthId: id, cents: z.int() });
const delivery = payment.extend({ deliveryId: id, harbour: id });

export const berths = contract('berths', {
  commands: { Lease: lease, Pay: payment },
  events: { Leased: lease, Paid: payment },
});

const berth = aggregate(berths, 'berth', {
  id: 'berthId',
  initial: {},
  decide: { Lease: (data) => berths.Leased(data), Pay: (data) => berths.Paid(data) },
  evolve: {},
});

const leases = view('leases', {
  from: [berths],
  row: lease.extend({ cents: z.int() }),
  key: 'berthId',
  by: ['skipper'],
  on: {
    Leased: (_, data) => ({ ...data, cents: 0 }),
    Paid: (row, { cents }) => row && { ...row, cents: row.cents + cents },
  },
});

const bank = webhook(berths, 'bank', {
  path: '/webhooks/bank',
  headers: ['Bank-Signature'],
  verify: ({ body, headers }) =>
    headers['Bank-Signature'] === createHmac('sha256', 'marina').update(body).digest('hex') &&
    delivery.parse(JSON.parse(body.toString())),
  id: ({ deliveryId }) => deliveryId,
  tenant: ({ harbour }) => harbour,
  handle: ({ berthId, cents }) => (cents > 0 ? berths.Pay({ berthId, cents }) : undefined),
});

export const staff = { roles: ['warden'] };

export default service(
  berths,
  [
    berth,
    bank,
    post('/berths', berths.Lease, staff),
    get('/berths', leases, staff),
    get('/berths/{berthId}', leases, staff),
  ],
  { tenants: true },
);
