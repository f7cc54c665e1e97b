import { afterEach, expect, jest, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { get } from '@tradewind/core/http/route.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { projection } from '@tradewind/core/tables/projection/projection.ts';
import { query } from '@tradewind/core/tables/query/query.ts';
import { tables } from '@tradewind/core/tables/tables.ts';
import { view } from '@tradewind/core/views/view.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { sql, testServer } from '../../../test/harness/database.ts';
import { SystemOnPostgres } from '../../../test/harness/system-on-postgres.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';

jest.setTimeout(120_000);

const payment = z.object({ accountId: z.string(), cents: z.int() });
const accounts = contract('accounts', { commands: { Deposit: payment }, events: { Deposited: payment } });

/** The second release adds a column to the projection's table, and the service's first view. */
function savings(release: 1 | 2) {
  const decide = { Deposit: accounts.Deposited };
  const account = aggregate(accounts, 'account', { id: 'accountId', initial: {}, decide, evolve: {} });
  const first = { '001': 'create table deposits (cents int not null)' };
  const migrations = release === 1 ? first : { ...first, '002': 'alter table deposits add column account_id text' };
  const deposits = projection('deposits', {
    from: [accounts],
    into: tables({ migrations, simulate: () => ({}) }),
    fills: ['deposits'],
    version: release,
    on: {
      Deposited: (db, { accountId, cents }) =>
        release === 1
          ? db.query('insert into deposits values ($1)', [cents])
          : db.query('insert into deposits values ($1, $2)', [cents, accountId]),
    },
  });
  const total = query('total', {
    from: deposits,
    input: z.object({}),
    row: z.object({ cents: z.int() }),
    single: true,
    run: (db) => db.query('select coalesce(sum(cents), 0)::int as cents from deposits'),
  });
  const latest = view('latest', { from: [accounts], row: payment, key: 'accountId', on: { Deposited: (_, is) => is } });
  const services = [
    service(accounts, [account, post('/deposits', accounts.Deposit)]),
    service(contract('reports'), [get('/total', total), ...(release === 2 ? [get('/latest', latest)] : [])]),
  ];
  return assembleSystem(system('savings', { services }), services);
}

const platform = new SystemOnPostgres();
afterEach(() => platform.close());

const nameOf = (url = '') => new URL(url).pathname.slice(1);
const copy = async (from: string, to: string) => {
  const server = await testServer();
  await sql(server, `drop database ${to} with (force)`);
  await sql(server, `create database ${to} template ${from}`);
};

/** @returns each total that the query has answered until it had this one */
async function awaitTotal(cents: number): Promise<unknown[]> {
  const answered = new Set<unknown>();
  const hasTotal = async () => {
    const { status, body } = await platform.request('GET /total');
    if (status === 200) answered.add(body['cents']);
    return answered.has(cents);
  };
  await waitUntil(`the total of ${cents}`, hasTotal, { withinMs: 60_000 });
  return [...answered];
}

test('a dump from before a release is migrated under the running service, which then catches up', async () => {
  await platform.start(savings(1));
  await platform.request('POST /deposits', { accountId: 'a1', cents: 500 });
  await awaitTotal(500);
  await platform.stop();
  const [reports, dump] = [nameOf(platform.databases['reports']), nameOf(await platform.createDatabase())];
  await copy(reports, dump);
  await platform.start(savings(2));
  await platform.request('POST /deposits', { accountId: 'a2', cents: 70 });
  await awaitTotal(570);

  await copy(dump, reports);
  expect(await awaitTotal(570)).toEqual([570]);
  const countLatest = async () => ((await platform.request('GET /latest')).body['items'] as unknown[])?.length;
  await waitUntil('the view', async () => (await countLatest()) === 2, { withinMs: 60_000 });
  expect((await platform.checkLedger()).invariants.filter(({ holds }) => !holds)).toEqual([]);
});
