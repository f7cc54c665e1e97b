import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { runTradewind } from '../../../../test/harness/run-tradewind.ts';

const ROOM = 'z.object({ roomId: z.string() })';
const WITH_FLOOR = 'z.object({ roomId: z.string(), floor: z.int() })';

let folder: string;
let records: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'tradewind-contracts-'));
  records = path.join(folder, 'recorded-contracts');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Writes one version of a test system to a new file, since a process imports a file only once. */
function release(added: string, exported = "system('inn', { services: [owner, reader] })"): string {
  const file = path.join(folder, `release-${readdirSync(folder).length}.ts`);
  writeFileSync(
    file,
    `import { contract, part, route, service, system, versions, z } from 'tradewind';
     const rooms = contract('rooms', { events: { Added: ${added} } });
     const owner = service(rooms, []);
     const reader = service(contract('reports'), [part({ reads: [rooms.Added], create: () => ({}) })]);
     export default ${exported};`,
  );
  return file;
}

const contracts = (...args: string[]) => runTradewind(folder, ['contracts', ...args]);

test('a break is exit code 1, names message, field and services, and is recorded only by force', async () => {
  const first = release(ROOM);
  expect(await contracts('record', first)).toMatchObject({ code: 0, out: expect.stringContaining('rooms.json') });
  expect(await contracts('record', first)).toMatchObject({ code: 0, out: 'The records are up to date.' });
  expect((await contracts('check', first)).code).toBe(0);
  const broken = release(WITH_FLOOR);
  expect(await contracts('record', broken)).toMatchObject({
    code: 1,
    out: expect.stringContaining('Nothing was recorded'),
  });
  const { code, out } = await contracts('check', broken, '--json');
  expect(code).toBe(1);
  expect(JSON.parse(out)).toMatchObject({
    verdict: 'breaking',
    findings: [{ message: 'rooms.Added', field: 'floor', services: ['reports', 'rooms'] }],
  });
  expect((await contracts('record', broken, '--force')).code).toBe(0);
  expect((await contracts('check', broken)).code).toBe(0);
});

test('a version without an upcaster is exit code 1, and a change that cannot be judged is 3', async () => {
  await contracts('record', release(ROOM));
  const bare = await contracts('check', release(`versions(${ROOM}).next(${WITH_FLOOR})`));
  expect(bare).toMatchObject({
    code: 1,
    out: expect.stringMatching(/rooms.Added v2: .* no upcaster .* reports and rooms/),
  });
  expect((await contracts('check', release(`${ROOM}.refine(() => true)`))).code).toBe(3);
});

test("a repository of one service is told the order by its copies of the others' records", async () => {
  await contracts('record', release(ROOM));
  mkdirSync(path.join(records, 'others'));
  renameSync(path.join(records, 'reports.json'), path.join(records, 'others/reports.json'));
  const next = release(`versions(${ROOM}).next(${WITH_FLOOR}, (old) => ({ ...old, floor: 0 }))`, 'owner');
  expect(await contracts('check', next)).toMatchObject({
    code: 0,
    out: expect.stringContaining('Deploy reports, then rooms'),
  });
});

test('with --together there is no order, and the file must have the whole system', async () => {
  await contracts('record', release(ROOM));
  const next = `versions(${ROOM}).next(${WITH_FLOOR}, (old) => ({ ...old, floor: 0 }))`;
  expect((await contracts('check', release(next))).out).toContain('Deploy reports, then rooms');
  expect((await contracts('check', release(next), '--together')).out).toContain('in any order of deployment');
  expect(await contracts('check', release(next, 'owner'), '--together')).toMatchObject({
    code: 2,
    err: expect.stringContaining('--together needs a system'),
  });
});

test('the name of a field cannot steer the terminal', async () => {
  await contracts('record', release(ROOM));
  const { out } = await contracts('check', release(`${ROOM}.extend({ '\\u001b[2J': z.int() })`));
  expect(out).toContain('[2J is new');
  expect(out).not.toContain('\u001b');
});

test('the record of a service that has left the system is removed', async () => {
  await contracts('record', release(ROOM));
  await contracts('record', release(ROOM, "system('inn', { services: [owner] })"));
  expect(readdirSync(records)).toEqual(['rooms.json']);
});

test('no records, a damaged record and a file that declares nothing are one line each, exit 2', async () => {
  const refusal = (says: string) => ({ code: 2, out: '', err: expect.stringContaining(says) });
  expect(await contracts('check', release(ROOM))).toMatchObject(refusal('has no records'));
  expect(await contracts('check', release(ROOM, 'rooms'))).toMatchObject(refusal('export default system(…)'));
  mkdirSync(records);
  writeFileSync(path.join(records, 'rooms.json'), '<<<<<<< HEAD');
  expect(await contracts('check', release(ROOM))).toMatchObject(refusal('rooms.json is not a record of contracts'));
});

test('a system that could not start is refused, although its contracts are compatible', async () => {
  const answering = (name: string, at: string) =>
    `service(contract('${name}'), [route('GET', '${at}', { answers: { 200: z.int() }, read: () => ({ status: 200, body: 1 }) })])`;
  const withPath = (at: string) =>
    release(ROOM, `system('inn', { services: [${answering('desk', '/rooms')}, ${answering('office', at)}] })`);
  await contracts('record', withPath('/staff'));
  expect(await contracts('check', withPath('/rooms'))).toMatchObject({
    code: 2,
    err: expect.stringContaining('GET /rooms is declared twice: by desk and by office'),
  });
});
