import { cpSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeEach, expect, test } from '@jest/globals';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { launch } from '../bed/launch.ts';
import { installPython } from '../bed/python.ts';
import { ROOT } from '../bed/versions.ts';
import { InstallFolder } from './install-folder.ts';

const project = new InstallFolder().useSharedInstall();
beforeEach(() => cpSync(path.join(ROOT, 'examples/parcels/shipping'), project.folder, { recursive: true }));
afterAll(() => project.remove());

const STOOD_IN = 'Stand-ins take the place of these services: billing, routing.';
const MISSING = 'are missing, so nothing answers for them: billing.';
const edit = (file: string, find: string | RegExp, replace: string) =>
  project.write(file, project.read(file).replace(find, replace));
const simulate = (seeds: number) =>
  project.spawn(project.command, ['simulate', '--seeds', String(seeds), '--threads', '1']);

test('a simulation holds with derived stand-ins, which also reject, and finds a missing refund', () => {
  const { status, stdout } = simulate(5);
  for (const text of [STOOD_IN, 'Declined ×', 'Refunded ×', 'Unreachable ×']) expect(stdout).toContain(text);
  expect(status).toBe(0);
  edit('shipping.ts', / \}\)\s*\.undo.*/, ', mayStay: true })');
  expect(simulate(5)).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('breaks "a parcel is paid and routed if'),
  });
});

test("the other team's package stands in, though it has only an ES module", () => {
  project.write(
    'team/system.ts',
    `import { system } from 'tradewind'; import own from '../system.ts';
    export default system('parcels', { services: ['../shipping.ts', '../routing.ts'], external: own.external, standIns: ['@acme/routing/service'] });`,
  );
  project.write(
    'team/node_modules/@acme/routing/package.json',
    JSON.stringify({ exports: { './service': { import: './service.mjs' } } }),
  );
  project.write(
    'team/node_modules/@acme/routing/service.mjs',
    `import { service, worker } from 'tradewind'; import { routing } from '../../../../contracts.ts';
    export default service(routing, [worker(routing.Route, { run: routing.Unreachable }), worker(routing.Release, { run: routing.Released })]);`,
  );
  const { seen } = JSON.parse(project.runSync(project.command, 'simulate', 'team', '--seeds', '2', '--json')) as {
    seen: Record<string, number>;
  };
  expect(seen['routing.Routed']).toBe(0);
  expect(seen['routing.Unreachable']).toBeGreaterThan(0);
});

test('`start` ships a parcel with its programs and a stand-in, and without that names who is missing', async () => {
  installPython(project, 'routing/requirements.txt');
  const start = (STAND_INS: string) =>
    launch(project.with({ STAND_INS, LOG_LAYOUT: 'stores', RUN_LIKE: 'serve' }), 'embedded');
  const first = await start('on');
  const client = await first.connect();
  await client.send('/parcels', { parcelId: 'p-1', cents: 490, town: 'Bergen' });
  expect(await first.project.tradewind('ledger', 'check', '--wait', '30s')).toContain(
    '✓ a-parcel-is-paid-and-routed-if',
  );
  expect((await client.send('/parcels/p-1')).body).toMatchObject({ outcome: 'confirmed' });
  expect(await first.project.tradewind('status')).toContain(STOOD_IN.replace(', routing', ''));
  const token = await first.project.tradewind('token', '--customer', 'ada');
  expect(await client.call('/claims', { parcelId: 'p-1' }, { token })).toMatchObject({ customer: 'ada' });
  await first.stop();
  const second = await start('off');
  expect(await second.project.tradewind('status')).toContain(MISSING);
  await second.stop();
});

test('`serve` neither loads nor runs a stand-in, and its ledger says what it leaves out', async () => {
  edit('system.ts', 'standIns: [', "standIns: ['@acme/not-installed', ");
  const [port] = await findFreePorts(1);
  const away = `http://127.0.0.1:${port}`;
  const programs = { ROUTING_PROGRAM_URL: away, ROUTING_PROGRAM_SECRET: 's'.repeat(32), CLAIMS_PROGRAM_URL: away };
  const served = await launch(project.with({ STAND_INS: 'on', ...programs }), 'serve');
  expect(await served.project.tradewind('status')).toContain(MISSING);
  expect(await served.project.checkLedger()).toMatchObject({
    unchecked: { services: ['billing'], invariants: 1 },
  });
});
