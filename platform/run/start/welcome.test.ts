import { expect, test } from '@jest/globals';
import { nextTicksOf } from '@tradewind/console/next-ticks.ts';
import type { PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';
import { formatWelcome } from './welcome.ts';

const nightly = {
  kind: 'schedule',
  service: 'desk',
  name: 'audit',
  when: '0 3 * * *',
  zone: 'Europe/Berlin',
  missed: 'all',
} as const;

function welcome(...paths: string[]): string {
  const routes = paths.map((path): PublicRoute => ({ method: 'GET', path, service: 'desk' }));
  const groups = [{ name: 'desk.stay', parks: true }];
  const services = [{ name: 'desk', store: true, queues: [], groups, databases: {}, calls: [] }];
  const manifest = { name: 'inn', services, routes };
  return formatWelcome({ origin: 'http://inn', folder: '/data', manifest, inOneProcess: true });
}

test('the next ticks of each schedule are listed', () => {
  const manifest = { name: 'inn', services: [], routes: [] };
  const ticks = nextTicksOf({ schedules: [nightly, { ...nightly, name: 'old', retired: true }] }, Date.UTC(2027, 0));
  expect(
    formatWelcome({ origin: '', folder: '', manifest, ticks, inOneProcess: true }).match(/the schedule.*/g),
  ).toEqual([
    'the schedule desk.audit ticks next at Fri 2027-01-01 03:00:00 +01:00, Sat 2027-01-02 03:00:00 +01:00, Sun 2027-01-03 03:00:00 +01:00',
  ]);
});

test("the user's routes are listed and give the sample, and those for operators are one line", () => {
  const text = welcome(
    '/parked/desk.stay',
    '/sagas/stay',
    '/personal-data/desk/events',
    '/views/desk.free/rebuild',
    '/rooms/{roomId}',
    '/views/{id}',
  );
  expect(text.match(/(?<=^ {2}GET +)\S+/gm)).toEqual(['/rooms/{roomId}', '/views/{id}']);
  expect(text).toContain('and 4 for operators under /parked, /personal-data, /sagas, /views: see http://inn/docs\n');
  expect(text).toContain('call GET /rooms/ROOMID --data /data\n');
});

test('the sample is a route without parameters where there is one', () => {
  expect(welcome('/rooms/{roomId}', '/rooms')).toContain('call GET /rooms --data /data\n');
});

test('in a system with tenants, each call and the token name one', () => {
  const routes = (['GET', 'POST'] as const).map((method) => ({ method, path: '/rooms', service: 'desk' }));
  const manifest = { name: 'inn', tenants: true as const, services: [], routes };
  const text = formatWelcome({ origin: 'http://inn', folder: '/data', manifest, inOneProcess: true });
  expect(text.match(/(?<=tradewind )\w+(?=.* --tenant TENANT)/g)).toEqual(['call', 'call', 'token']);
});

test('of many routes only the first are listed', () => {
  const text = welcome(...Array.from({ length: 100 }, (_, at) => `/rooms${at}`));
  expect(text.match(/^ {2}GET /gm)).toHaveLength(20);
  expect(text).toContain('  80 more: npx tradewind routes --data /data\n');
});
