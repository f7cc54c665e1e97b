import { symlinkSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, jest, test } from '@jest/globals';
import { Bed } from '../bed/bed.ts';
import type { Client } from '../bed/client.ts';
import { launch } from '../bed/launch.ts';
import { Project } from '../bed/project.ts';
import type { ServingProcess } from '../bed/serving-process.ts';
import { ROOT, today } from '../bed/versions.ts';
import { testDatabase } from '../harness/database.ts';
import { applyEdit, instructionsIn } from '../packages/page.ts';
import { waitUntil } from '../harness/wait-until.ts';

jest.setTimeout(180_000);

const instructions = instructionsIn('docs/operate/correcting-data.md');
/** The bank writes each call into a file, so that the test sees a second one too. */
const BANK = `
  import { appendFile } from 'node:fs/promises';
  import { port } from 'tradewind';
  const book = (sign: number) => (_key: string, { rentalId, amount }: { rentalId: string; amount: number }) =>
    appendFile('bank.txt', rentalId + ' ' + sign * amount + '\\n');
  const open = () => ({ charge: book(1), repay: book(-1) });
  export const bank = port('bank', { open, simulate: open });`;

const project = new Project(new Bed('correction'), 'bikes', { checkout: today });
const bookings = () => project.read('bank.txt').split('\n').filter(Boolean).sort();
let client: Client;
afterAll(() => project.bed.close());

function tradewind(line: string): string {
  const { stdout, stderr } = project.spawn(project.command, line.split(' '));
  return stdout || stderr;
}

const call = (route: string, body?: object) => client.send(route, body);

async function serve(): Promise<ServingProcess> {
  const { url, drop } = await testDatabase();
  project.bed.defer(drop);
  symlinkSync(path.join(ROOT, 'node_modules'), project.path('node_modules'));
  project.write('bank.ts', BANK);
  project.write('bank.txt', '');
  const system = await launch(project, 'serve', { databaseUrl: url });
  client = await system.connect({ token: tradewind('token --role operator --name import').trim(), retryForMs: 0 });
  return system.processes[0]!;
}

/** Imports 200 wrong prices and a right one, rents four bikes, and sets one price by hand. */
async function makeTheMistake(): Promise<void> {
  const wrong = Array.from({ length: 200 }, (_, at) => ({ bikeId: `b${at + 1}`, from: 15_000, to: 1_500 }));
  project.write('prices.json', JSON.stringify(wrong));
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
  for (const each of instructions)
    if (each.type === 'write' && each.file === 'system.ts') project.write(each.file, each.text);
  const serving = await serve();
  await makeTheMistake();
  for (const each of instructions) {
    if (each.type === 'edit') project.write(each.file, applyEdit(project.read(each.file), each));
    if (each.type === 'write') project.write(each.file, each.text);
  }
  await serving.stop();
  await serving.start();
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
