import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { Launched } from '@tradewind/host/launch.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { testDatabase } from './database.ts';
import { ROOT } from './packages/install-folder.ts';
import { applyEdit, instructionsIn } from './packages/page.ts';
import { waitUntil } from './wait-until.ts';

jest.setTimeout(180_000);

const COMMAND = path.join(ROOT, 'platform/cli/tradewind');
const instructions = instructionsIn('docs/operate/correcting-data.md');
/** The bank writes each call into a file, so that the test sees a second one too. */
const BANK = `
  import { appendFile } from 'node:fs/promises';
  import { port } from 'tradewind';
  const book = (sign: number) => (_key: string, { rentalId, amount }: { rentalId: string; amount: number }) =>
    appendFile('bank.txt', rentalId + ' ' + sign * amount + '\\n');
  const open = () => ({ charge: book(1), repay: book(-1) });
  export const bank = port('bank', { open, simulate: open });`;

const folder = realpathSync(mkdtempSync(path.join(tmpdir(), 'tradewind-correction-')));
const read = (file: string) => readFileSync(path.join(folder, file), 'utf8');
const write = (file: string, text: string) => writeFileSync(path.join(folder, file), text);
const bookings = () => read('bank.txt').split('\n').filter(Boolean).sort();
let database: Awaited<ReturnType<typeof testDatabase>>;
let env: Record<string, string | undefined>;
let serving: Launched | undefined;
let token = '';

beforeAll(async () => {
  database = await testDatabase();
  const [port] = await findFreePorts(1);
  env = { PATH: process.env.PATH, DATABASE_URL: database.url, HOST: '127.0.0.1', PORT: String(port) };
  symlinkSync(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'));
  write('bank.ts', BANK);
  write('bank.txt', '');
});
afterAll(async () => {
  await serving?.stop('SIGTERM');
  await database.drop();
  rmSync(folder, { recursive: true });
});

function tradewind(line: string): string {
  const { stdout, stderr } = spawnSync(COMMAND, line.split(' '), { cwd: folder, env, encoding: 'utf8' });
  return stdout || stderr;
}

async function call(route: string, body?: object): Promise<{ status: number; body: unknown }> {
  const headers = {
    authorization: `Bearer ${token}`,
    'content-type': 'application/json',
    'idempotency-key': randomUUID(),
  };
  const init = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) };
  const answer = await fetch(`http://127.0.0.1:${env.PORT}${route}`, init);
  return { status: answer.status, body: await answer.json() };
}

async function deploy(): Promise<void> {
  await serving?.stop('SIGTERM');
  serving = new Launched(COMMAND, ['serve'], { cwd: folder, env });
  await serving.waitUntil('serve is ready', () =>
    call('/health/ready').then(
      ({ status }) => status === 200,
      () => false,
    ),
  );
}

/** Imports 200 wrong prices and a right one, rents four bikes, and sets one price by hand. */
async function makeTheMistake(): Promise<void> {
  token = tradewind('token --role operator --name import').trim();
  const wrong = Array.from({ length: 200 }, (_, at) => ({ bikeId: `b${at + 1}`, from: 15_000, to: 1_500 }));
  write('prices.json', JSON.stringify(wrong));
  const bikeIds = [...wrong.map(({ bikeId }) => bikeId), 'tandem'];
  for (let at = 0; at < bikeIds.length; at += 20)
    await Promise.all(bikeIds.slice(at, at + 20).map((bikeId) => call('/bikes', { bikeId, price: 15_000 })));
  for (const bikeId of ['b1', 'b2', 'b200', 'tandem']) await call('/rentals', { rentalId: `r-${bikeId}`, bikeId });
  await waitUntil('the rentals are charged', () => bookings().length === 4);
  await call('/bikes', { bikeId: 'b200', price: 1_800 });
}

/** A reader types more slowly than views follow, so a command that changes nothing may be repeated. */
async function run(command: string, prints: string[]): Promise<void> {
  const line = command.replace('npx tradewind ', '');
  const expected = prints.filter((each) => each !== '…').join('\n');
  let printed = '';
  const isAsShown = () => (printed = tradewind(line)).includes(expected) || line.includes('--apply');
  await waitUntil(command, isAsShown).catch(() => undefined);
  expect(printed).toContain(expected);
}

test('the page on correcting data corrects 200 prices, their view, and what was charged meanwhile', async () => {
  for (const each of instructions) if (each.type === 'write' && each.file === 'system.ts') write(each.file, each.text);
  await deploy();
  await makeTheMistake();
  for (const each of instructions) {
    if (each.type === 'edit') write(each.file, applyEdit(read(each.file), each));
    if (each.type === 'write') write(each.file, each.text);
  }
  await deploy();
  for (const each of instructions) if (each.type === 'run') await run(each.command, each.prints);

  const prices = await Promise.all(['b1', 'b199', 'b200', 'tandem'].map((id) => call(`/aggregates/bikes.bike/${id}`)));
  expect(prices).toMatchObject([1_500, 1_500, 1_800, 15_000].map((price) => ({ body: { state: { price } } })));
  const correction = { from: 15_000, to: 1_500, reason: 'again' };
  expect([
    await call('/corrections', { ...correction, bikeId: 'b1' }),
    await call('/corrections', { ...correction, bikeId: 'b200' }),
    await call('/repayments', { rentalId: 'r-b1', bikeId: 'b1', amount: 13_500 }),
  ]).toMatchObject([
    { status: 200, body: { events: [] } },
    { status: 409, body: { code: 'price-has-changed' } },
    { status: 409, body: { code: 'saga-exists' } },
  ]);
  const repaid = ['r-b1', 'r-b2', 'r-b200'].flatMap((id) => [`${id} -13500`, `${id} 15000`]);
  expect(bookings()).toEqual([...repaid, 'r-tandem 15000']);
});
