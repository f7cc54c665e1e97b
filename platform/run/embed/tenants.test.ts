import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import pg from 'pg';
import { testDatabase } from '../../../test/harness/database.ts';
import { clinic, list, visiting } from '../../../test/systems/clinic/system.ts';
import { openDatabaseIssuer } from '../running-system/one-database/issuer.ts';
import { env } from './conformance/embedded-inn.ts';
import { embed } from './embed.ts';
import type { AppCaller, Embedded } from './types.ts';

let database: Awaited<ReturnType<typeof testDatabase>>;
let clinics: Embedded;

beforeAll(async () => {
  database = await testDatabase();
  const file = new URL('../../../test/systems/clinic/system.ts', import.meta.url);
  clinics = await embed(file, { databaseUrl: database.url, env });
});
afterAll(async () => {
  await clinics.stop();
  await database.drop();
});

const doctor = (tenant: string) => clinics.as({ customer: 'd1', tenant, roles: ['doctor'] });
const operator = (tenant: string) => clinics.as({ operator: 'olga', tenant });
const patient = (name: string) => ({ patientId: 'p1', name, doctorId: 'd1' });

test('handles of two tenants have their own ids, keys and rows', async () => {
  for (const tenant of ['north', 'süd/1']) {
    const { after } = await doctor(tenant).send(clinic.Admit, patient(tenant), { key: 'k' });
    expect(await operator(tenant).list(list, { after })).toEqual({ items: [patient(tenant)] });
  }
  expect(await doctor('north').get(list, 'p1')).toEqual(patient('north'));
  expect(await doctor('west').get(list, 'p1')).toBeUndefined();
});

test('one transaction starts sagas with the same id and key for two tenants', async () => {
  const transaction = new pg.Client({ connectionString: database.url });
  await transaction.connect();
  try {
    await transaction.query('begin');
    const start = (tenant: string) =>
      doctor(tenant).start(visiting, { ...patient(tenant), visitId: 'v1' }, { key: 'k', transaction });
    const starts = [await start('east'), await start('south')];
    await transaction.query('commit');
    expect(await Promise.all(starts.map((each) => each.started()))).toMatchObject([{ id: 'v1' }, { id: 'v1' }]);
  } finally {
    await transaction.end();
  }
  for (const tenant of ['east', 'south'])
    expect(JSON.stringify(await operator(tenant).progress(visiting, 'v1'))).toContain(`"name":"${tenant}"`);
  expect(await operator('west').progress(visiting, 'v1')).toBeUndefined();
});

test.each<[object, string]>([
  [{ customer: 'd1', roles: ['doctor'] }, 'tenant-missing'],
  [{ operator: 'olga', roles: ['platform'] }, 'tenant-missing'],
  [{ operator: 'olga' }, 'caller-invalid'],
  [{ customer: 'd1', tenant: 'north' }, 'forbidden'],
  [{ customer: 'd1', tenant: 'north', roles: ['operator'] }, 'caller-invalid'],
  [{ operator: 'olga', tenant: '' }, 'caller-invalid'],
  [{ operator: 'olga', tenant: null }, 'caller-invalid'],
])('the caller %j is refused as %s', async (caller, code) => {
  const send = async () => clinics.as(caller as AppCaller).send(clinic.Admit, patient('Eve'));
  await expect(send()).rejects.toMatchObject({ code });
});

test("a handler keeps its caller, and a command line's token, to their tenant", async () => {
  const handler = clinics.handler({
    caller: ({ headers }) => (headers.cookie ? { operator: 'olga', tenant: 'north' } : undefined),
  });
  const server = createServer((request, response) => void handler(request, response)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    const token = await (await openDatabaseIssuer(database.url)).issue({ operator: 'olga', tenant: 'north' });
    for (const headers of [{ cookie: 'olga' }, { authorization: `Bearer ${token}` }]) {
      const paths = ['/patients', '/patients?tenant=south', '/log/clinic'];
      const answers = await Promise.all(paths.map((path) => fetch(origin + path, { headers })));
      expect(answers.map(({ status }) => status)).toEqual([200, 403, 403]);
    }
  } finally {
    server.close();
    server.closeAllConnections();
  }
});
