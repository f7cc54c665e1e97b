import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from '@jest/globals';
import { withBed } from '../../test/bed/bed.ts';
import type { Client } from '../../test/bed/client.ts';
import { launch } from '../../test/bed/launch.ts';
import { endOf, Project } from '../../test/bed/project.ts';
import type { ServedSystem } from '../../test/bed/topologies/serve.ts';
import { today, versionOf } from '../../test/bed/versions.ts';
import { sql } from '../../test/harness/database.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { startedReleases } from '../harness/scope.ts';
import { copyUpgraded } from '../harness/upgrade-steps.ts';
import { isBefore } from '../releases.ts';

const DEPOT = path.join(import.meta.dirname, 'depot');
const TARIFFS = [500, 300, 700, 100, 400];
const WAITING = {
  'depot.on-announce': { pause: TARIFFS.length },
  'depot.on-archive': { pause: TARIFFS.length },
  'depot.ship': { provider: 1 },
};
const PATIENCE = { withinMs: 120_000, everyMs: 250 };

test.each(startedReleases.filter(({ version }) => !isBefore(version, '0.9.0')))(
  "the commands and events that wait in the depot of $version go on under today's `serve`, which knows the code of its view",
  (release) =>
    withBed('depot', async (bed) => {
      const env = { CARRIER: 'closed', TARIFFS_FILE: path.join(bed.folder, 'tariffs.txt') };
      const released = new Project(bed, DEPOT, { checkout: await versionOf(release), env });
      const system = await launch(released, 'serve');
      const client = await system.connect();
      await leaveWork(system, client);
      await system.processes.pop()?.stop('SIGKILL');

      const current = new Project(bed, DEPOT, { checkout: today, env: { ...released.env, CARRIER: 'open' } });
      await expectChangedViewToBeRefused(current);
      current.env['GATEWAY_URL'] = (await system.add(current)).origin;
      await waitFor('the same commands wait', () => listWaiting(client), WAITING);
      for (const worker of Object.keys(WAITING)) await current.tradewind('workers', 'resume', worker);
      await client.call('/parcels', { parcelId: 'prepaid' });

      await waitFor('the parcels are delivered', () => listParcels(client), {
        held: 'delivered',
        prepaid: 'delivered',
      });
      expect(await current.checkLedger(['held', 'prepaid'])).toMatchObject({ holds: true, inFlight: 0 });
      for (const file of [env.TARIFFS_FILE, `${env.TARIFFS_FILE}.archive`])
        expect(current.read(file).trimEnd().split('\n').map(Number)).toEqual(TARIFFS);
    }),
);

/** Leaves commands in order behind a pause, one that its provider has put off, and a payment whose saga has not started. */
async function leaveWork(system: ServedSystem, client: Client): Promise<void> {
  for (const worker of ['depot.on-announce', 'depot.on-archive'])
    await system.project.tradewind('workers', 'pause', worker);
  for (const cents of TARIFFS) await client.call('/tariffs', { zoneId: 'north', cents });
  await client.call('/parcels', { parcelId: 'held' });
  for (const parcelId of ['held', 'prepaid']) await client.call('/payments', { parcelId });
  await waitFor('the commands wait', () => listWaiting(client), WAITING);
  await waitFor('the view has its row', () => listParcels(client), { held: 'handed-in' });
  const kept = () => sql(system.databaseUrl('depot'), `select from events where stream = 'delivery-prepaid'`);
  await waitUntil('the early payment is kept', async () => (await kept()).length > 0, PATIENCE);
}

/** Rows without a readable record of their code would count as made by any code. */
async function expectChangedViewToBeRefused({ bed, env }: Project): Promise<void> {
  const folder = copyUpgraded(DEPOT, { 'system.ts': [["'handed-in'", "'accepted'"]] });
  const changed = new Project(bed, folder, { checkout: today, env: { ...env, PORT: '0' } });
  expect(await endOf(changed.start('serve'))).toMatchObject({ code: 2, err: expect.stringContaining('revision') });
}

/** Reads a value until it is the expected one. A failure shows the last value. */
async function waitFor(what: string, read: () => Promise<object>, expected: object): Promise<void> {
  await waitUntil(what, async () => isDeepStrictEqual(await read(), expected), PATIENCE).catch(() => undefined);
  expect({ [what]: await read() }).toEqual({ [what]: expected });
}

async function listWaiting(client: Client): Promise<object> {
  type Workers = { workers: { worker: string; waiting?: { for: object } }[] };
  const { workers } = await client.call<Workers>('/worker-states/depot');
  return Object.fromEntries(workers.map(({ worker, waiting }) => [worker, { ...waiting?.for }]));
}

async function listParcels(client: Client): Promise<object> {
  const { items } = await client.call<{ items: { parcelId: string; status: string }[] }>('/parcels');
  return Object.fromEntries(items.map(({ parcelId, status }) => [parcelId, status]));
}
