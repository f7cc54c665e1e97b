import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Launched } from '@tradewind/run/os/launch.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { connectTo, testDatabase } from '../../../../test/harness/database.ts';
import type { Report } from './report.ts';

/** No route refuses a repeated row, so a second effect would show. */
const SYSTEM = `import { aggregate, contract, id, money, personal, post, Refusal, service, system, z } from 'tradewind';
const member = z.object({ memberId: id, name: personal(z.string().min(2), { subject: 'memberId' }) });
const payment = z.object({ accountId: z.string(), sum: money });
const club = contract('club', { commands: { Join: member, Pay: payment }, events: { Joined: member, Paid: payment } });
function pay(given) {
  if (given.sum.amount === 0) throw new Refusal('sum-zero', 'Nothing is paid.');
  return club.Paid(given);
}
export default system('club', { platformRole: 'platform', tenants: true, services: [service(club, [
  aggregate(club, 'member', { id: 'memberId', initial: {}, decide: { Join: club.Joined }, evolve: {} }),
  aggregate(club, 'account', { id: 'accountId', initial: {}, decide: { Pay: pay }, evolve: {} }),
  post('/members', club.Join),
  post('/payments', club.Pay, { owner: 'accountId', takes: 'all', shows: 'all' }),
  post('/accounts/{accountId}/payments', club.Pay),
], { tenants: true })] });
`;

const COMMAND = path.join(import.meta.dirname, '../../tradewind');
const cwd = mkdtempSync(path.join(tmpdir(), 'tradewind-import-'));
const database = await testDatabase();
const sql = await connectTo(database.url);
const [port] = await findFreePorts(1);
const env = {
  PATH: process.env['PATH'],
  DATABASE_URL: database.url,
  HOST: '127.0.0.1',
  PORT: String(port),
  XDG_STATE_HOME: cwd,
  PERSONAL_KEYS_IN_DATABASE: 'true',
  IDEMPOTENCY_KEYS_KEPT: '1h',
  // The limit is low, so that a long file meets 429, and lasts until it is killed.
  RATE_PER_SECOND: '100',
  RATE_BURST: '50',
};
let server: Launched;

const launch = (line: string) => new Launched(COMMAND, line.split(' '), { cwd, env });
const run = (line: string) => launch(line).ended;
const save = (name: string, ...lines: string[]) => writeFileSync(path.join(cwd, name), lines.join('\n'));
const expireKeys = () => sql.query('delete from tradewind_club.answers');

async function importFile(line: string) {
  const { code, out, err } = await run(`import ${line} --json`);
  return { code, err, ...(JSON.parse(out || '{}') as Report) };
}

async function eventsOf(tenant: string) {
  const text =
    "select envelope->'data' as data from tradewind_club.events where envelope->>'partitionkey' like $1 order by stream, version";
  const { rows } = await sql.query<{ data: { accountId: string; sum: { amount: number } } }>(text, [`${tenant}/%`]);
  return rows.map(({ data }) => data);
}

async function serve(): Promise<void> {
  server = launch('serve --json');
  await server.waitUntil('it serves', () => server.out.includes('gateway'));
}

beforeAll(async () => {
  save('system.ts', SYSTEM);
  await serve();
});

afterAll(async () => {
  await server.stop('SIGKILL');
  await sql.end();
  await database.drop();
  rmSync(cwd, { recursive: true });
});

test('refused rows are named, and a corrected and re-saved file sends only them, also after the keys have expired', async () => {
  const line = 'fees.csv /accounts/{accountId}/payments --tenant fees --set sum.currency=EUR';
  save('fees.csv', 'Account ID,Sum', 'a?#%,12.50', 'a?#%,12.50', 'b,0', 'c,lots', 'd,-1');
  expect(await importFile(`${line} --dry-run`)).toMatchObject({
    code: 1,
    imported: 3,
    refused: [{ line: 5 }, { line: 6 }],
  });
  expect([await eventsOf('fees'), globSync('tradewind/imports/*/accounts*', { cwd })]).toEqual([[], []]);

  const { code, out } = await run(`import ${line}`);
  expect([code, ...out.split('\n').slice(0, 4)]).toEqual([
    1,
    'line 4: Nothing is paid (sum-zero)',
    'line 5: sum: "lots" is not a number with a decimal point',
    expect.stringMatching(/^line 6: sum\/amount: .*\(request-invalid\)$/),
    '5 rows: 2 imported, 3 refused',
  ]);

  await expireKeys();
  save('fees.csv', '\ufeffsum;accountId', '3;c', '12,5;a?#%', '2;b', '12,5;a?#%');
  expect(await importFile(line)).toMatchObject({ code: 0, imported: 2, importedBefore: 2 });
  const paid = (await eventsOf('fees')).map(({ accountId, sum }) => `${accountId} ${sum.amount}`);
  expect(paid).toEqual(['a?#% 1250', 'a?#% 1250', 'b 200', 'c 300']);
});

test('each row takes effect once and in its order, though the command and then the platform are killed', async () => {
  const amounts = Array.from({ length: 300 }, (_, index) => index + 1);
  const payments = amounts.map((amount) => ({ accountId: `a${amount % 7}`, sum: { amount, currency: 'EUR' } }));
  save('many.ndjson', ...payments.map((each) => JSON.stringify(each)));
  const line = 'many.ndjson /payments --tenant many';
  const begin = async (more: string) => {
    const { length } = await eventsOf('many');
    const running = launch(`import ${line}${more}`);
    await running.waitUntil('rows arrive', async () => (await eventsOf('many')).length > length + 10);
    return running;
  };

  await (await begin('')).stop('SIGKILL');
  const second = await begin(' --retry-for 1500ms');
  await server.stop('SIGKILL');
  expect(await second.ended).toMatchObject({ code: 4, err: expect.stringContaining('run the same command again') });
  await serve();

  expect(await importFile(line)).toMatchObject({ code: 0, rows: 300 });
  expect(await eventsOf('many')).toEqual(
    payments.toSorted((one, other) => one.accountId.localeCompare(other.accountId)),
  );
  expect(await run('ledger check --wait 60s')).toMatchObject({ code: 0 });
});

test('rows with generated ids whose answers were lost are repeated only while their keys are kept', async () => {
  const line = 'members.csv /members --tenant lost';
  save('members.csv', 'name', 'Ada Lovelace', 'Ada Lovelace', 'Alan Turing');
  const { journal } = await importFile(line);
  const unanswered = readFileSync(journal, 'utf8').replaceAll(/\n.*"done".*/g, '');
  expect(unanswered).not.toContain('Lovelace');

  writeFileSync(journal, `${unanswered}\n["members","cut sh`);
  expect(await importFile(line)).toMatchObject({ code: 0, imported: 0, importedBefore: 3 });

  writeFileSync(journal, unanswered.replaceAll(/"at":\d+/g, `"at":${Date.now() - 2 * 3_600_000}`));
  await expireKeys();
  expect(await importFile(line)).toMatchObject({ code: 4, unknown: [{ line: 2 }, { line: 3 }, { line: 4 }] });
  expect(await eventsOf('lost')).toHaveLength(3);
  expect(await run('ledger check --wait 60s')).toMatchObject({ code: 0 });
});

test('each customer and tenant has their own rows, and a caller without the role gets one line', async () => {
  save('own.csv', 'sum', '5 EUR');
  for (const caller of ['north --customer ada', 'north --customer bob', 'south --customer ada'])
    expect(await importFile(`own.csv /payments --tenant ${caller}`)).toMatchObject({ code: 0, imported: 1 });
  expect(await eventsOf('north')).toMatchObject([{ accountId: 'ada' }, { accountId: 'bob' }]);
  save('own.csv', 'sum', '4 EUR', '5 EUR');
  expect(await importFile('own.csv /payments --tenant north --customer ada')).toMatchObject({
    code: 1,
    refused: [{ line: 2, code: 'out-of-order' }],
  });
  expect(await run('import own.csv /accounts/ada/payments --tenant north --customer ada')).toEqual({
    code: 2,
    out: '',
    err: expect.stringMatching(/^tradewind: .*\(forbidden\)\n$/),
  });
});

test("a system's own handlers print its sagas, unless a flag asks for the built-in output", async () => {
  save(
    'commands.ts',
    "import { extension } from 'tradewind/cli';",
    "const list = async (_api, { out }) => out('mine');",
    "export default extension({ sagas: { route: '/members', list, show: list, resume: list } });",
  );
  expect(await run('sagas list')).toMatchObject({ code: 0, out: 'mine\n' });
  expect((await run('sagas list --state all')).out).not.toContain('mine');
  rmSync(path.join(cwd, 'commands.ts'));
});

test("a system's own command of the same name is the one that runs", async () => {
  save(
    'commands.ts',
    "import { extension } from 'tradewind/cli';",
    "export default extension({ commands: [(program, { out }) => program.command('import').action(() => out('mine'))] });",
  );
  expect(await run('import')).toEqual({ code: 0, out: 'mine\n', err: '' });
  rmSync(path.join(cwd, 'commands.ts'));
});
