import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import pg from 'pg';
import { Bed } from '../../../test/bed/bed.ts';
import { startPostgres } from '../../../test/harness/servers.ts';
import { AccountsRefused, createPostgresAccounts, type PostgresAccounts } from './create-accounts.ts';

const bed = new Bed('accounts');
let url: string;
beforeAll(async () => {
  const server = await startPostgres({ folder: path.join(bed.folder, 'postgres'), say: () => undefined });
  bed.defer(() => server.stop());
  url = server.url('postgres');
});
afterAll(() => bed.close());

function create(accounts: Partial<PostgresAccounts>): Promise<void> {
  const usual = { databases: { rooms: 'rooms', user: 'user' }, reader: 'ledger', roles: ['ledger'] };
  return createPostgresAccounts(url, { ...usual, ...accounts }, () => "it's secret");
}

/** Lists the roles that may connect to a database, apart from the administrator. */
async function listAdmitted(database: string): Promise<string[]> {
  const client = new pg.Client(url);
  await client.connect();
  const admitted = `select rolname from pg_roles
    where rolcanlogin and not rolsuper and has_database_privilege(oid, $1, 'connect') order by 1`;
  const { rows } = await client.query<{ rolname: string }>(admitted, [database]).finally(() => client.end());
  return rows.map(({ rolname }) => rolname);
}

test('the store of personal keys admits the present holders, and a release without any leaves them alone', async () => {
  await create({ keyHolders: ['rooms'] });
  expect(await listAdmitted('personal_keys')).toEqual(['ledger', 'rooms']);
  await create({ keyHolders: ['user'] });
  await create({});
  expect(await listAdmitted('personal_keys')).toEqual(['ledger', 'user']);
});

test("a release cannot take another role's database", async () => {
  await create({});
  await expect(create({ databases: { rooms: 'loyalty' } })).rejects.toThrow(AccountsRefused);
  expect(await listAdmitted('rooms')).toEqual(['ledger', 'rooms']);
});
