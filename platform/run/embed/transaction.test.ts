import { afterEach, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import pg from 'pg';
import { pino } from 'pino';
import { testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { status, stay } from '../../../test/systems/sample-inn.ts';
import { openLedger } from '../running-system/ledger.ts';
import { openOneDatabase } from '../running-system/one-database/open.ts';
import { requestPauses } from '../running-system/one-database/pause.ts';
import { runSystem } from '../serve/run-system.ts';
import { env, INN, stayOf, useInn } from './conformance/embedded-inn.ts';
import { embed } from './embed.ts';

/** How long a transaction stays open under load. It exceeds the time in which the saga's step would give up. */
const OPEN_MS = Number(process.env['OPEN_MS'] ?? 3_500);

const world = useInn();
const ada = () => world.inn.as({ customer: 'ada' });
const clients: pg.Client[] = [];
afterEach(async () => void (await Promise.all(clients.splice(0).map((client) => client.end()))));

async function connect(first: string, url = world.url): Promise<pg.Client> {
  const client = new pg.Client({ connectionString: url });
  clients.push(client);
  await client.connect();
  await client.query(first);
  return client;
}

async function stored(table: 'messages' | 'dead'): Promise<string[]> {
  const { rows } = await (
    await connect('')
  ).query<{ task: string }>(
    `select task::text from tradewind_brokers__tasks.${table} where task::text like '%saga-start-requested%'`,
  );
  return rows.map(({ task }) => task);
}

const confirmed = (id: string) =>
  waitUntil(`${id} is confirmed`, async () => (await ada().get(status, id))?.confirmed === true, {
    everyMs: 20,
  });
const openTools = async () => {
  const system = await loadSystem(INN.pathname);
  return { system, database: await openOneDatabase(system, { DATABASE_URL: world.url }) };
};

test.each(['read committed', 'repeatable read', 'serializable'])(
  'two transactions at %s each start their saga at their commit, and keep their settings',
  async (level) => {
    const begin = `set search_path = nowhere; begin isolation level ${level}; select 1`;
    const both = [await connect(begin), await connect(begin)];
    const starts = [];
    for (const [at, transaction] of both.entries())
      starts.push(await ada().start(stay, stayOf(`${level.replace(' ', '-')}-${at}`), { transaction }));
    for (const { id } of starts) expect(await ada().progress(stay, id)).toBeUndefined();
    for (const transaction of both) await transaction.query('commit');
    for (const { id, started } of starts)
      expect(await ada().get(status, id, await started())).toMatchObject({ by: 'customer:ada' });
    expect((await both[0]?.query('show search_path'))?.rows).toEqual([{ search_path: 'nowhere' }]);
  },
);

test('a rollback, also to a savepoint, starts nothing and leaves the id and the key free', async () => {
  const transaction = await connect('begin');
  const first = await ada().start(stay, stayOf('undone'), { transaction, key: 'undone' });
  await transaction.query('rollback; begin; savepoint before');
  await ada().start(stay, stayOf('undone'), { transaction, key: 'undone' });
  await transaction.query('rollback to before');
  const kept = await ada().start(stay, stayOf('kept'), { transaction });
  await transaction.query('commit');
  await kept.started();
  await expect(first.started(100)).rejects.toMatchObject({ code: 'start-pending' });
  expect(await ada().progress(stay, 'undone')).toBeUndefined();
  await ada().start(stay, { ...stayOf('undone'), name: 'Another' }, { key: 'undone' });
});

test('a refusal comes at once, and leaves the transaction usable', async () => {
  const transaction = await connect('begin');
  await ada().start(stay, stayOf('taken'), { key: 'taken' });
  const refusals = [
    ['saga-exists', ada().start(stay, stayOf('taken'), { transaction })],
    ['idempotency-key-reused', ada().start(stay, stayOf('free'), { transaction, key: 'taken' })],
    ['request-invalid', ada().start(stay, { ...stayOf('free'), name: '' }, { transaction })],
    ['forbidden', world.inn.as({ customer: 'bob' }).start(stay, stayOf('free'), { transaction })],
  ] as const;
  await Promise.all(refusals.map(([code, call]) => expect(call).rejects.toMatchObject({ code })));
  expect((await transaction.query('commit')).command).toBe('COMMIT');
});

test('a key starts one saga, however many transactions and requests have it', async () => {
  const transaction = await connect('begin');
  const options = { transaction, key: 'once' };
  const starts = [await ada().start(stay, stayOf('once'), options), await ada().start(stay, stayOf('once'), options)];
  await transaction.query('commit; begin');
  const first = await starts[0]?.started();
  await expect(ada().start(stay, stayOf('once'), options)).rejects.toMatchObject({ code: 'start-repeated' });
  expect(await ada().start(stay, stayOf('once'), { key: 'once' })).toEqual(first);
  await waitUntil('the queue is empty', async () => (await stored('messages')).length === 0);
  expect(await stored('dead')).toEqual([]);
});

test('what is no open transaction on the database of the system is refused', async () => {
  const other = await testDatabase();
  const start = (transaction: pg.Client) => ada().start(stay, stayOf('stray'), { transaction });
  await expect(start(await connect(''))).rejects.toThrow('no transaction is open');
  await expect(start(undefined as never)).rejects.toMatchObject({ code: 'transaction-invalid' });
  await expect(start(await connect('begin', other.url))).rejects.toThrow('on another database');
  await clients.pop()?.end();
  await other.drop();
  expect(await ada().progress(stay, 'stray')).toBeUndefined();
});

test(
  'an open transaction holds up no other saga, and the timeouts of its own begin after its commit',
  async () => {
    const transaction = await connect('begin isolation level serializable');
    const { id } = await ada().start(stay, stayOf('slow'), { transaction });
    const end = systemClock.elapsed() + OPEN_MS;
    const book = async (lane: number) => {
      const own = await connect('');
      for (let n = 0; systemClock.elapsed() < end; n += 1) {
        await own.query('begin');
        const input = stayOf(`beside-${lane}-${n}`);
        await (lane % 2 === 0 ? ada().start(stay, input) : ada().start(stay, input, { transaction: own }));
        await own.query('commit');
        await confirmed(`beside-${lane}-${n}`);
      }
    };
    await Promise.all([0, 1, 2, 3].map(book));
    await transaction.query('commit');
    await confirmed(id);
  },
  OPEN_MS + 120_000,
);

test('a command that stops the services waits for an open transaction, and new starts are refused', async () => {
  const { database } = await openTools();
  const pauses = requestPauses(database);
  const transaction = await connect('begin');
  const { id } = await ada().start(stay, stayOf('paused'), { transaction });
  const pausing = pauses.pause().then(() => 'paused');
  await waitUntil('the services stop', async () => (await world.inn.unreadyReasons()).includes('paused'));
  expect(await Promise.race([pausing, systemClock.sleep(300)])).toBeUndefined();
  await expect(ada().start(stay, stayOf('late'), { transaction })).rejects.toMatchObject({ canRetry: true });
  await transaction.query('commit');
  await pausing;
  await pauses.resume();
  await database.close();
  await waitUntil('the services run', async () => (await world.inn.unreadyReasons()).length === 0);
  await confirmed(id);
});

test('a start outlives its process with its personal fields sealed, and a process that only serves makes it', async () => {
  const transaction = await connect('begin');
  const { id } = await ada().start(stay, stayOf('orphan'), { transaction });
  await world.inn.stop();
  await transaction.query('commit');
  const [task = ''] = await stored('messages');
  expect(task).not.toContain('Lovelace');
  expect(JSON.parse(task)).toMatchObject({ envelope: { data: { fingerprint: { $sealed: expect.any(String) } } } });
  const system = await loadSystem(INN.pathname);
  const served = await runSystem({
    system,
    env: { ...env, DATABASE_URL: world.url },
    logger: pino({ level: 'silent' }),
  });
  await waitUntil('the queue is empty', async () => (await stored('messages')).length === 0);
  await served.stop();
  world.inn = await embed(INN, { databaseUrl: world.url, env });
  await confirmed(id);
  expect(await ada().progress(stay, id)).toMatchObject({ input: { name: 'Ada Lovelace' } });
});

test('the ledger holds, until an id that is taken before the commit makes a dead letter', async () => {
  const { system, database } = await openTools();
  const ledger = await openLedger(system, database.reach);
  expect((await ledger.check()).holds).toBe(true);
  const transaction = await connect('begin');
  await ada().start(stay, stayOf('raced'), { transaction });
  await ada().start(stay, stayOf('raced'));
  await transaction.query('commit');
  await waitUntil('it is a dead letter', async () => (await stored('dead')).length === 1);
  const { invariants } = await ledger.check();
  await ledger.close();
  await database.close();
  expect(invariants.filter(({ holds }) => !holds)).toMatchObject([{ name: 'committed-starts-are-made' }]);
  expect(JSON.stringify(invariants)).toContain('saga-exists');
});
