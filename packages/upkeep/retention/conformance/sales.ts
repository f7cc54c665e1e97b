import {
  aggregate,
  contract,
  get,
  id,
  invariant,
  post,
  projection,
  saga,
  service,
  system,
  tables,
  view,
  z,
} from 'tradewind';

// A system whose totals outlive the orders that they count. The view does not say so, and is in another service.

const kept = { retention: '90d', tenants: true } as const;
const who = z.object({ customerId: id });
const sale = who.extend({ orderId: id, cents: z.int() });
const shop = contract('shop', { commands: { Greet: who }, events: { Greeted: who, Sold: sale } });

const customer = aggregate(shop, 'customer', {
  id: 'customerId',
  initial: {},
  closed: () => false,
  decide: { Greet: shop.Greeted },
  evolve: {},
});
const ordering = saga(shop, 'order', { input: sale, id: 'orderId', confirmed: (input) => shop.Sold(input) }).step(
  shop.Greet,
  { done: shop.Greeted, mayStay: true },
);
const ofCustomer = { from: [shop], key: 'customerId', expiresWith: 'shop.customer' } as const;

const book = projection('book', {
  from: [shop],
  into: tables({ migrations: { '1': 'create table sales (tenant text, cents int)' } }),
  fills: ['sales'],
  expiresWith: 'never',
  on: { Sold: (db, { cents }) => db.query('insert into sales (cents) values ($1)', [cents]) },
});

const paying = invariant('customers pay', {
  ...ofCustomer,
  initial: 0,
  on: { Sold: (sum, { cents }) => sum + cents },
  holds: (sum) => sum > 0,
});

/** The second release raises the version of the view, and adds the projection. */
export function sales(version: 1 | 2) {
  const spent = view('spent', {
    ...ofCustomer,
    version,
    row: z.object({ cents: z.int() }),
    on: { Sold: (row, { cents }) => ({ cents: (row?.cents ?? 0) + cents }) },
  });
  const services = [
    service(shop, [customer, post('/orders', ordering)], kept),
    service(contract('office'), [get('/spent', spent), ...(version === 2 ? [book] : [])], kept),
  ];
  return { ...system('sales', { services, invariants: [paying], platformRole: 'platform', ...kept }), services };
}

export default sales(1);
