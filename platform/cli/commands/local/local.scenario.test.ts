import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { Launched } from '@tradewind/run/os/launch.ts';
import { createFolder } from '../../../../test/bed/bed.ts';

// These tests follow a developer and an assistant through a new project, on one `tradewind start`.
jest.setTimeout(180_000);

const LAUNCHER = path.join(import.meta.dirname, '../../tradewind');
const project = createFolder('local');
// No command may use this database, so nothing listens there.
const env = { PATH: process.env['PATH'] ?? '', DATABASE_URL: 'postgres://127.0.0.1:1/production' };
const tradewind = (...args: string[]) => new Launched(LAUNCHER, args, { cwd: project, env }).ended;
const assistants: Client[] = [];
let platform: Launched;

async function start(): Promise<void> {
  platform = new Launched(LAUNCHER, ['start', '--dev', '--port', '0'], { cwd: project, env });
  await platform.waitUntil('the start', () => platform.err.includes('platform.log'));
}

async function stop(): Promise<void> {
  platform.child.kill();
  await platform.ended;
}

/** Connects the SDK's own client, and returns a function that calls a tool. */
async function connect(...args: string[]) {
  const client = new Client({ name: 'test', version: '1' });
  assistants.push(client);
  await client.connect(new StdioClientTransport({ command: LAUNCHER, args: ['mcp', ...args], cwd: project, env }));
  return async (name: string, input: Record<string, unknown> = {}, onprogress?: () => void) => {
    const { content, isError = false } = await client.callTool(
      { name, arguments: input },
      { timeout: 150_000, onprogress },
    );
    return { isError, text: content.map((each) => (each.type === 'text' ? each.text : '')).join('') };
  };
}

const answer = (text: string) => ({ isError: false, text: expect.stringContaining(text) });
const refusal = (text: string) => ({ isError: true, text: expect.stringContaining(text) });
const EVENTS = 'select count(*)::int as events from events';

beforeAll(() => {
  cpSync(path.join(import.meta.dirname, '../../../deploy/new-project/template'), project, { recursive: true });
  return start();
});
afterAll(async () => {
  await Promise.all([stop(), ...assistants.map((each) => each.close())]);
  rmSync(project, { recursive: true, maxRetries: 10 });
});

test('`fill` plays the workload once, however often it runs, and `sql` shows what is stored', async () => {
  for (let run = 1; run <= 2; run += 1)
    expect(await tradewind('local', 'fill', '--visits', '4')).toMatchObject({
      code: 0,
      out: expect.stringContaining('has sent'),
    });
  const sagas = await tradewind('--topology=embedded', 'sagas', 'show', 'transfer-4');
  expect(sagas).toMatchObject({ code: 0 });
  const opened = await tradewind(
    'local',
    'sql',
    'accounts',
    `${EVENTS} where version = 1 and stream like 'account-%' and envelope::text like '%opened%'`,
    '--json',
  );
  expect(JSON.parse(opened.out)).toEqual([{ events: 3 }]);

  const input = "select 'a;\nb' <> '' as kept, -- why;\n null as nothing;\n\\d\n\\q\nselect 1 / 0;\n";
  const typed = execFileSync(LAUNCHER, ['local', 'sql', 'accounts'], { cwd: project, env, input, encoding: 'utf8' });
  expect(typed).toMatch(/^kept +nothing\nt +null\n\(1 row\)\n.*^public\.events$/ms);
  expect(await tradewind('local', 'sql', 'accounts', 'select 1 / 0')).toMatchObject({
    code: 2,
    err: 'tradewind: division by zero\n',
  });
});

test.each(['sql accounts', 'fill', 'reset', 'trace'])('`local %s` refuses another topology', async (words) => {
  expect(await tradewind('--topology=database', 'local', ...words.split(' '))).toMatchObject({
    code: 2,
    err: expect.stringContaining('only for `tradewind start`'),
  });
});

test('an assistant reads the outline and the manual, calls a route, and follows its saga', async () => {
  const use = await connect();
  expect(JSON.parse((await use('outline')).text)).toMatchObject({
    services: [{ name: 'accounts' }, { name: 'transfers' }],
  });
  expect(await use('manual')).toEqual(answer('build/sagas.md'));
  expect(await use('manual', { page: '../build/sagas.md#undo' })).toEqual(answer('undo'));
  expect(await use('manual', { search: 'local FILL' })).toEqual(answer('build/daily-work.md: '));
  expect(await use('manual', { page: '../package.json' })).toEqual(refusal('has no page'));

  const body = { transferId: 't1', from: 'ada', to: 'bob', points: 1 };
  expect(await use('call', { method: 'POST', path: '/transfers', body })).toEqual(answer('"status": 202'));
  expect(await use('saga', { id: 't1' })).toEqual(answer('t1'));
  expect(await use('saga', { id: '--help' })).toMatchObject({ isError: true });
  expect(await use('trace', { id: 't1' })).toEqual(answer('POST /transfers'));
  expect(await use('routes')).toEqual(answer('/transfers'));
  expect(await use('status')).toEqual(answer('gateway'));
});

test('an assistant changes nothing on another platform', async () => {
  const use = await connect('--topology', 'database');
  expect(await use('call', { method: 'DELETE', path: '/accounts/ada' })).toEqual(refusal('only for `tradewind start`'));
});

test('an assistant finds a planted bug by `simulate`, reads its story, and sees the seeds hold after the cure', async () => {
  const [use, file] = [await connect(), path.join(project, 'transfers.ts')];
  const cured = readFileSync(file, 'utf8');
  writeFileSync(file, cured.replace(/ \}\)\s+\.undo\(accounts\.Restore.*/, ', mayStay: true })'));
  const found = await use('simulate', { seeds: 3 });
  expect(found).toEqual(answer('a transfer neither makes nor loses points'));
  const seed = Number(/--seed (\d+)/.exec(found.text)?.[1]);
  expect(await use('story', { seed })).toEqual(answer('Withdrawn'));
  writeFileSync(file, cured);
  let notices = 0;
  expect(await use('simulate', { seeds: 3 }, () => (notices += 1))).toEqual(answer('no breach'));
  expect(notices).toBeGreaterThan(0);
});

test('`reset` refuses while the system runs, and then lets it begin without data', async () => {
  expect(await tradewind('local', 'reset')).toMatchObject({ code: 2, err: expect.stringContaining('stop it') });
  await stop();
  expect(await tradewind('local', 'reset')).toMatchObject({ code: 0 });
  expect(existsSync(path.join(project, '.tradewind/before-reset/postgres/PG_VERSION'))).toBe(true);
  await start();
  expect(JSON.parse((await tradewind('local', 'sql', 'accounts', EVENTS, '--json')).out)).toEqual([{ events: 0 }]);
});
