import { cpSync, rmSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { ROOT } from '../bed/versions.ts';
import { expectHotelToSurviveKill, typeErrorsWithHotel } from './hotel.ts';
import { InstallFolder } from './install-folder.ts';
import { writeFilesOf } from './page.ts';

let elsewhere: InstallFolder;
beforeAll(() => {
  elsewhere = new InstallFolder().useSharedInstall();
  elsewhere.copyExample('hotel');
  cpSync(path.join(ROOT, 'examples/express-app'), path.join(elsewhere.folder, 'express-app'), { recursive: true });
  writeFilesOf('docs/build/parts.md', elsewhere);
  elsewhere.write('by-hand.ts', BY_HAND);
  elsewhere.write('guest.ts', GUEST);
});
afterAll(() => elsewhere.remove());

/**
 * A user's system with the hand-written parts of docs/build/parts.md, and a router that throws a `Problem`. It also checks
 * that two modules for hand-written parts load the same copy of Tradewind.
 */
const BY_HAND = `
import { contract, Problem, router, service, system } from 'tradewind';
import { storeErrors } from 'tradewind/event-store/port.ts';
import { CodedError } from 'tradewind/messages/errors.ts';
import { greeting } from './greeting.ts';
import { reports } from './reports.ts';

if (!(storeErrors.error('store-unavailable') instanceof CodedError)) throw new Error('two copies of Tradewind are loaded');
const closed = router('/closed', () => () => {
  throw new Problem('forbidden', 'Closed today.');
});
export default system('office', { services: [service(contract('office'), [greeting, reports, closed])] });
`;

/** A program on the typed client. */
const GUEST = `
import { createClient } from 'tradewind/client';
import type bookings from './bookings.ts';
import type rooms from './rooms.ts';

const api = createClient<typeof bookings | typeof rooms>(JSON.parse(process.argv[2] ?? ''));
await api.post('/rooms', { roomId: '101' });
const { id } = await api.post('/bookings', { roomId: '101', card: 'visa' });
for await (const { status } of api.watch('/bookings/{bookingId}', { bookingId: id })) if (status === 'confirmed') break;
console.log((await api.post('/bookings', { roomId: '101', card: 'visa' }, { waitSeconds: 30 })).outcome);
// @ts-expect-error -- The hotel has no such route.
void (() => api.get('/rooms'));
`;

test('the demo runs where the package was installed, and the ledger holds', () => {
  const report = elsewhere.runSync('npx', 'tradewind', 'demo', '--once', '--orders', '200', '--port', '0', '--json');
  const { verdict, outcomes } = JSON.parse(report) as {
    verdict: CheckResult;
    outcomes: { byKind: Record<string, number> };
  };
  expect(verdict).toMatchObject({ holds: true, inFlight: 0, orders: { placed: 200 } });
  expect(Object.values(outcomes.byKind).reduce((sum, n) => sum + n, 0)).toBe(200);
});

test("the hotel fits the package's types under strict options, and so do the package's own declarations", () => {
  const strictest = ['--exactOptionalPropertyTypes', '--noPropertyAccessFromIndexSignature', '--verbatimModuleSyntax'];
  expect(
    typeErrorsWithHotel(
      elsewhere,
      '--module',
      'nodenext',
      ...strictest,
      'by-hand.ts',
      'guest.ts',
      'express-app/app.ts',
    ),
  ).toEqual([]);
});

test("a mistake in the hotel is the only type error, at the user's line, with the options of a bundler", () => {
  const source = elsewhere.read('rooms.ts');
  const line = source.slice(0, source.indexOf('rooms.Released(hold)')).split('\n').length;
  elsewhere.write('mistake.ts', source.replace('rooms.Released(hold)', 'rooms.Released({ roomId: hold.roomId })'));
  const options = ['--module', 'preserve', '--moduleResolution', 'bundler', '--skipLibCheck'];
  expect(typeErrorsWithHotel(elsewhere, ...options, 'mistake.ts')).toEqual([
    expect.stringMatching(new RegExp(`^mistake\\.ts\\(${line},\\d+\\): .*bookingId`)),
  ]);
});

test('a plain node runs a test that imports tradewind and tradewind/testing', () => {
  elsewhere.write(
    'own.test.ts',
    `import assert from 'node:assert';
     import { test } from 'node:test';
     import { given } from 'tradewind/testing';
     import rooms from './rooms.ts';
     test('rooms', () => assert.throws(() => given(rooms), /takes an aggregate/));`,
  );
  expect(elsewhere.runSync(process.execPath, '--test', '--test-reporter=tap', 'own.test.ts')).toContain('# pass 1');
  expect(elsewhere.runSync(process.execPath, '--import', 'tradewind', 'by-hand.ts')).toBe('');
});

test('the typed client books a room under a plain node, and its bundle for a browser has no code of a server', async () => {
  const hotel = await elsewhere.launchFile('system.ts');
  try {
    const access = { url: hotel.origin(), token: await hotel.project.tradewind('token', '--role', 'operator') };
    expect(elsewhere.runSync(process.execPath, 'guest.ts', JSON.stringify(access))).toBe('cancelled\n');
  } finally {
    await hotel.close();
    rmSync(path.join(elsewhere.folder, 'data-of-system'), { recursive: true, force: true });
  }
  const bundle = elsewhere.runSync('npx', 'esbuild', 'guest.ts', '--bundle', '--format=esm', '--minify');
  expect(bundle.length).toBeLessThan(15_000);
});

test('the hotel is killed under load, starts again, and its ledger holds', () => expectHotelToSurviveKill(elsewhere));

test('parts by hand answer through the gateway, and their Problem is the one that the command knows', async () => {
  const office = await elsewhere.launchFile('by-hand.ts');
  try {
    const client = await office.connect();
    expect((await client.send('/reports/mine/2026')).body).toMatchObject({ year: '2026', for: { role: 'operator' } });
    expect((await client.send('/greetings/ada')).body).toEqual({ text: 'Welcome, ada' });
    expect(await client.send('/greetings/mallory')).toMatchObject({ status: 403, body: { code: 'guest-banned' } });
    expect(await client.send('/closed')).toMatchObject({ status: 403, body: { detail: 'Closed today.' } });
  } finally {
    await office.close();
  }
});
