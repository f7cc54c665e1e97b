import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { inspect } from '@tradewind/core/systems/runtime/manifest.ts';
import billing from '../../examples/tickets/billing.ts';
import customers from '../../examples/tickets/customers.ts';
import sales from '../../examples/tickets/sales.ts';
import shows from '../../examples/tickets/shows.ts';
import tickets from '../../examples/tickets/system.ts';
import { SystemTestBed, type Replica } from '../harness/system-test-bed.ts';

// The cases derive from the routes of examples/tickets, those of the runtime included, so a new route is tested too.

const ROLES = ['customer', 'operator', 'listener', ...(tickets.roles ?? [])];
const show = { showId: 'opera', title: 'Opera of the north', startsAt: '2099-05-01T19:00:00Z', price: 4_321 };
const order = { orderId: 'o1', customerId: 'ada', card: 'card-of-north', seats: [{ showId: 'opera', seat: 7 }] };
const SECRETS = /north|\b4321\b|2099-05-01/;
const KNOWN: Record<string, unknown> = {
  ...show,
  ...order,
  startsAt: '2098-01-01T00:00:00Z',
  title: 'Another opera',
  price: 1,
  card: 'visa',
  seat: 7,
  name: 'Ada',
  email: 'ada@example.com',
};
/** The id of a thing of the tenant north, by the part of a path before `/{id}`. */
const IDS: Record<string, string> = {
  'shows.show': 'opera',
  'sales.member': 'ada',
  'billing.till': 'main',
  'customers.customer': 'ada',
};

const bed = new SystemTestBed();
const replicas = new Map<string, Replica>();
const routes = [shows, sales, billing, customers].flatMap((declared) =>
  inspect(declared).routes.flatMap((route) =>
    route.audience === 'public' ? { service: declared.name, route, name: `${route.method} ${route.path}` } : [],
  ),
);

function callerWith(role: string, tenant: string): string {
  return ['operator', 'listener'].includes(role)
    ? `${role}:ada;tenant=${tenant}`
    : `customer:ada;tenant=${tenant};roles=${role}`;
}

function send(service: string, { method, path, body }: Route, caller: string, query = '') {
  const filled = path.replaceAll(
    /([^/]*)\/\{(\w+)\}/g,
    (_, before, name) => `${before}/${KNOWN[name] ?? IDS[before] ?? 'o1'}`,
  );
  const { shape = {} } = Object(Object(body).def?.innerType ?? body);
  const fields = Object.fromEntries(Object.keys(shape).map((field) => [field, KNOWN[field]]));
  return bed.request(replicas.get(service)!, `${method} ${filled}${query}`, {
    caller,
    key: 'k',
    ...(body && { body: fields }),
  });
}

const eventsOfNorth = () =>
  [...replicas.keys()].flatMap((service) => bed.stored(service)).filter(({ tenant }) => tenant === 'north');

beforeAll(async () => {
  for (const declared of [shows, sales, billing, customers]) replicas.set(declared.name, await bed.start(declared));
  const post = (service: string, path: string, body: object) =>
    bed.request(replicas.get(service)!, `POST ${path}`, { caller: callerWith('operator', 'north'), key: 'k', body });
  await post('customers', '/customers', { customerId: 'ada', name: 'Ada of the north', email: 'ada@north.example' });
  await post('shows', '/shows', show);
  await post('sales', '/orders', order);
  await post('sales', '/subscriptions', { customerId: 'ada', card: order.card });
  await bed.clock.sleep(10_000);
});
afterAll(() => bed.stop());

describe.each(routes)('$name', ({ service, route }) => {
  const isOpen = route.roles.length === 0;

  test('gives a caller of another tenant nothing, whatever their role', async () => {
    const before = eventsOfNorth();
    for (const role of ROLES) {
      const { status, body } = await send(service, route, callerWith(role, 'south'));
      expect(JSON.stringify(body)).not.toMatch(SECRETS);
      expect(status).toBeLessThan(500);
      if (!route.tenanted) expect(status).toBe(403);
      if (route.tenanted === true)
        expect((await send(service, route, callerWith(role, 'south'), '?tenant=north')).status).toBeGreaterThanOrEqual(
          400,
        );
    }
    await bed.clock.sleep(5_000);
    expect(eventsOfNorth()).toEqual(before);
  });

  test('refuses each role that it does not name', async () => {
    for (const role of ROLES.filter((each) => !isOpen && !route.roles.includes(each)))
      expect((await send(service, route, callerWith(role, 'north'))).body.code).toBe('forbidden');
    const anonymous = await send(service, route, '');
    if (route.tenanted === 'by-content') expect(anonymous.body.code).toBe('webhook-unverified');
    else expect(anonymous.status).toBe(isOpen ? 403 : 401);
  });
});

test.each(
  routes.filter(
    ({ route }) => route.method === 'GET' && route.tenanted && !/^\/(sagas\/(?!order)|personal-data)/.test(route.path),
  ),
)('$name has something for north, and nothing for a tenant that never wrote', async ({ service, route }) => {
  const [role = 'customer'] = route.roles;
  const [own, other] = [
    await send(service, route, callerWith(role, 'north')),
    await send(service, route, callerWith(role, 'west')),
  ];
  expect(own.status).toBe(200);
  expect(other.body).not.toEqual(own.body);
  expect(other.status === 404 || Object.values(other.body).flat().length === 0).toBe(true);
});
