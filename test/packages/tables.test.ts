import { afterAll, expect, test } from '@jest/globals';
import { InstallFolder } from './install-folder.ts';
import { runJest } from './new-project.ts';
import { writeFilesOf } from './page.ts';

const project = new InstallFolder().useSharedInstall();
const files = ['tables', 'projections', 'queries'].flatMap((page) => writeFilesOf(`docs/build/${page}.md`, project));
afterAll(() => project.remove());

test("the manual's tables have the right types, and pass their tests", () => {
  const options = '--strict --skipLibCheck --module nodenext --allowImportingTsExtensions'.split(' ');
  expect(project.typeErrors(...options, ...files)).toEqual([]);
  expect(project.runSync('node_modules/.bin/tradewind', 'test')).toMatch(/pass 2\b/);
  project.write('board.test.ts', project.read('board.test.ts').replace("'node:test'", "'@jest/globals'"));
  project.runSync('npm', 'pkg', 'set', 'jest.preset=tradewind');
  expect(runJest(project)).toMatchObject({ numPassedTests: 2 });
});

test("the manual's list is searched, exported, rebuilt and erased", async () => {
  const rentals = await project.launchFile('system.ts');
  const client = await rentals.connect();
  await client.send('/riders', { riderId: 'r1', name: 'Émilie' });
  await client.send('/rides', { rideId: 'first', riderId: 'r1', bikeId: 'b1' });
  await rentals.project.tradewind('ledger', 'check', '--wait', '30s');
  expect(await rentals.project.tradewind('projections', 'rebuild', 'board')).toMatch(/^done/);
  await rentals.project.tradewind('call', 'GET', '/rides?search=émil&format=csv', '--output', 'rides.csv');
  expect(project.read('rides.csv')).toBe('\uFEFF"id","bike","name","invoice"\r\n"first","b1","Émilie",1\r\n');
  await rentals.project.tradewind('personal-data', 'erase', 'r1', '--confirm', 'r1');
  expect((await client.send('/rides')).body).toEqual({ items: [{ id: 'first', bike: 'b1', name: null, invoice: 1 }] });
});
