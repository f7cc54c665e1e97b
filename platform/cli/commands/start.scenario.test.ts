import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { createFolder } from '../../../test/bed/bed.ts';
import { consoleHeaders } from '../../../test/console/headers.ts';
import { runTradewind } from '../../../test/harness/run-tradewind.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';

jest.setTimeout(120_000);

const SYSTEM = `import { system } from 'tradewind';
export default system('inn', { services: ['./desk.ts'], counts: '/visits' });
`;
const DESK = `import { contract, defineRoute, part, service, settings, z } from 'tradewind';
const word: string = 'first';
const words = settings({ GREETING: z.string().default('hello') });
const route = { method: 'GET' as const, summary: '', tag: 'desk', audience: 'public' as const, roles: [], shared: true, responses: {}, problems: [] };
const desk = part({
  store: true,
  uses: [words],
  create: ({ use }) => ({
    routes: [
      defineRoute({ ...route, path: '/greeting', operationId: 'greet', handle: async () => ({ status: 200, body: use(words).GREETING + ' ' + word }) }),
      defineRoute({ ...route, path: '/bell', operationId: 'ring', handle: async () => { throw new Error('no bell'); } }),
      defineRoute({ ...route, path: '/visits', operationId: 'count', handle: async () => ({ status: 200, body: { guests: { waiting: 3 } } }) }),
    ],
  }),
});
export default service(contract('desk'), [desk]);
`;

let project: string;
const children: ChildProcess[] = [];
const inProject = (...names: string[]) => path.join(project, ...names);

/** Saves a file as editors do, by renaming a temporary file. */
function save(name: string, text: string): void {
  writeFileSync(inProject(`${name}~`), text);
  renameSync(inProject(`${name}~`), inProject(name));
}

beforeEach(() => {
  project = createFolder('start');
  save('package.json', '{ "type": "commonjs" }');
  save('system.ts', SYSTEM);
  save('desk.ts', DESK);
});
afterEach(async () => {
  const alive = children.splice(0).filter((each) => each.exitCode === null && each.signalCode === null);
  for (const each of alive) each.kill();
  await Promise.all(alive.map((each) => once(each, 'exit')));
  // After a process that was ended at once, its PostgreSQL may still be stopping.
  rmSync(project, { recursive: true, maxRetries: 10 });
});

/** Runs `tradewind start` in the project, as a user would. */
function start(args: string[] = [], env: Record<string, string> = {}) {
  const child = spawn(path.join(import.meta.dirname, '../tradewind'), ['start', '--port', '0', ...args], {
    cwd: project,
    env: { PATH: process.env['PATH'], ...env },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  children.push(child);
  let said = '';
  child.stderr.on('data', (chunk: Buffer) => (said += chunk.toString()));
  const ended = once(child, 'close').then(([code]) => ({ code: code as number, said }));
  /** Waits until the output since the last call matches, and returns it. */
  const says = async (wanted: RegExp): Promise<string> => {
    await waitUntil(String(wanted), () => wanted.test(said) || child.exitCode !== null, { withinMs: 60_000 });
    const text = said;
    said = '';
    expect(text).toMatch(wanted);
    return text;
  };
  return { child, ended, says };
}

const origin = () => readAnnouncement(inProject('.tradewind'))?.gateway ?? '';
const secretIn = (said: string) => /console#secret=(\S+)/.exec(said)?.[1];
const greeting = async (at = origin()) => (await fetch(`${at}/greeting`)).text();

test('a system that cannot be loaded is one line with its place, and nothing is changed', async () => {
  const faults: Record<string, [text: string, line: RegExp]> = {
    'syntax.ts': ["import 'tradewind';\nconst a = (;\n", /^syntax\.ts:2: /],
    'twice.mjs': ['const a = 1;\n\nconst a = 2;\n', /^twice\.mjs:3: Identifier 'a' has already been declared$/],
    'throws.ts': ["export {};\nthrow new Error('no key\\nat all');\n", /^throws\.ts:2: no key$/],
    'name.ts': [SYSTEM.replace("'inn'", "'The Inn'"), /^name\.ts:2: .*"The Inn" cannot name a system/],
    'counts.ts': [SYSTEM.replace('/visits', '/guests'), /inn has its counts at \/guests, but no service has/],
  };
  for (const [name, [text]] of Object.entries(faults)) save(name, text);
  await Promise.all(
    Object.entries(faults).map(async ([name, [, line]]) => {
      const { code, said } = await start([name]).ended;
      expect([code, said]).toEqual([2, expect.stringMatching(/^tradewind: [^\n]+\n$/)]);
      expect(said.slice('tradewind: '.length, -1)).toMatch(line);
    }),
  );
  expect(existsSync(inProject('.tradewind'))).toBe(false);
});

test('the system of the current folder runs with its settings, and after kill -9 as processes on the same data', async () => {
  const data = inProject('.tradewind');
  const first = start([], { GREETING: 'ahoy' });
  const welcome = await first.says(/platform\.log\n/);
  const headers = consoleHeaders({ consoleSecret: secretIn(welcome) });
  expect(statSync(path.join(data, 'console-secret')).mode & 0o777).toBe(0o600);
  expect(welcome).toMatch(/GET +\/greeting +desk\n.*tradewind token --role operator\)/s);
  expect(await greeting()).toBe('ahoy first');
  expect(readAnnouncement(data)).toMatchObject({ system: inProject('system.ts') });
  expect(await (await fetch(`${origin()}/openapi.json`)).json()).toMatchObject({ info: { title: 'inn' } });
  expect(await (await fetch(`${origin()}/metrics`)).text()).toMatch(/^http_requests_total\{.*service="desk"/m);
  const status = await runTradewind(data, ['status']);
  expect(status).toMatchObject({ code: 0, out: expect.stringMatching(/^guests +3 waiting$/m) });
  expect(status.out).not.toMatch(/orders|sagas/);
  expect(await runTradewind(data, ['parked', 'list'])).toMatchObject({
    code: 0,
    out: 'There is no parked record.',
  });
  expect(await runTradewind(data, ['events', 'tail', '--topic', 'desk'])).toMatchObject({ code: 0 });
  first.child.kill('SIGKILL');
  await first.ended;

  expect(await runTradewind(data, ['start', '--port', '0'])).toMatchObject({
    code: 2,
    err: expect.stringContaining('has the data of the system inn, not of tradewind-shop'),
  });
  const second = start([], { GREETING: 'moin', REPLICAS: '2' });
  await second.says(/logs\n/);
  expect(await greeting()).toBe('moin first');
  expect(Object.keys(readAnnouncement(data)?.admin ?? {})).toEqual(['desk', 'desk-2', 'gateway', 'gateway-2']);
  expect(await (await fetch(`${origin()}/console/api/status`, { headers })).json()).toMatchObject({
    counts: { guests: { waiting: 3 } },
    outboxes: [{ name: 'desk' }],
  });
  second.child.kill('SIGINT');
  expect(await second.ended).toMatchObject({ code: 0 });
});

const PRINTS = `import { contract, get, id, port, post, saga, service, system, worker, z } from 'tradewind';
const job = z.object({ jobId: id });
const prints = contract('prints', { commands: { Render: job }, events: { Rendered: job } });
const press = port('press', { open: () => ({ close: () => process.env.STUCK && new Promise(() => setInterval(() => 0, 99)) }), simulate: () => ({ close() {} }) });
const render = worker(prints.Render, { uses: [press], async run({ jobId }) {
  while (jobId === 'loop');
  return new Promise(() => setInterval(() => 0, 99));
} });
const printing = saga(prints, 'printing', { input: job, id: 'jobId' }).step(prints.Render, { done: prints.Rendered, timeout: '1s', mayStay: true });
const routes = [post('/jobs', printing), get('/jobs/{id}', printing, { sumary: 'A job.' })];
export default system('printshop', { services: [service(prints, [render, ...routes])] });
`;
const print = (jobId: string) => runTradewind(inProject('.tradewind'), ['call', 'POST', '/jobs', `jobId=${jobId}`]);

test('a worker that hangs is named by the terminal, `status` and the console, and does not keep the process', async () => {
  save('system.ts', PRINTS);
  const { child, ended, says } = start();
  const welcome = await says(/platform\.log\n/);
  expect(welcome).toContain('prints: GET /jobs/{id} has the option sumary, which is ignored');
  await print('j1');
  await says(/the worker prints\.render has not returned for j1/);
  expect((await runTradewind(inProject('.tradewind'), ['status'])).out).toContain('The worker prints.render hangs');
  const headers = consoleHeaders({ consoleSecret: secretIn(welcome) });
  const status = async () => (await fetch(`${origin()}/console/api/status`, { headers })).text();
  await waitUntil('the console names the worker', async () => (await status()).includes('"worker":"prints.render"'), {
    withinMs: 60_000,
  });
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ code: 0 });
});

test('a loop that blocks the process is named, and Ctrl-C ends it', async () => {
  save('system.ts', PRINTS);
  const { child, ended, says } = start();
  await says(/platform\.log\n/);
  await print('loop');
  await says(/system\.ts:6: this code has blocked the process/);
  child.kill('SIGINT');
  await ended;
  expect(child.signalCode).toBe('SIGINT');
});

test('a port whose `close` never returns does not keep the process', async () => {
  save('system.ts', PRINTS);
  const { child, ended, says } = start([], { STUCK: '1' });
  await says(/platform\.log\n/);
  child.kill('SIGTERM');
  expect(await ended).toMatchObject({ code: 1, said: expect.stringContaining('not stopped within 20 s') });
});

test('CONSOLE_ACCESS=open gives a token without the secret, and another value is refused', async () => {
  expect(await start([], { CONSOLE_ACCESS: 'opne' }).ended).toMatchObject({
    code: 2,
    said: expect.stringMatching(/CONSOLE_ACCESS/),
  });
  await start([], { CONSOLE_ACCESS: 'open' }).says(/\/console {2}\(API/);
  expect(await (await fetch(`${origin()}/console/api/session`)).json()).toHaveProperty('token');
});

test('--watch goes on serving through a broken save, and restarts on the same port and PostgreSQL after a good one', async () => {
  const watching = start(['--watch']);
  const headers = consoleHeaders({ consoleSecret: secretIn(await watching.says(/Watching/)) });
  const address = origin();
  const postmaster = () => readFileSync(inProject('.tradewind/postgres/postmaster.pid'), 'utf8').split('\n')[0];
  const before = postmaster();

  save('desk.ts', DESK.replace("const word: string = 'first';", "import { word } from './word.ts';"));
  await watching.says(/Cannot find module 'word\.ts'.*\nThe version before goes on serving/);
  expect(await greeting(address)).toBe('hello first');

  save('word.ts', "export const word = 'second';\n");
  await watching.says(/Restarted/);
  expect([await greeting(address), postmaster()]).toEqual(['hello second', before]);
  const askSession = async (init: RequestInit) => (await fetch(`${address}/console/api/session`, init)).status;
  expect([await askSession({}), await askSession({ headers })]).toEqual([401, 200]);

  expect((await fetch(`${address}/bell`)).status).toBe(500);
  await watching.says(/^desk: a request failed with 500: desk\.ts:11: no bell\n$/);

  save('word.ts', "export const word = 'third';\n");
  await watching.says(/Restarted/);
  expect(await (await fetch(`${address}/console/api/traces`, { headers })).text()).toContain('no bell');

  watching.child.kill('SIGKILL');
  await watching.ended; // The services' child process shares the standard error, so the test waits for it to close.
  await expect(greeting(address)).rejects.toThrow();
});

test('.env gives what the shell does not set, apart from DATA, and --watch follows it', async () => {
  save('desk.ts', DESK.replace("'first'", 'process.env.WORD'));
  save('.env', 'GREETING="ahoy" # A comment.\nWORD=file\nDATA=elsewhere\n');
  const plain = start();
  await plain.says(/does not use the DATA of \.env.*platform\.log\n/s);
  expect(await greeting()).toBe('ahoy file');
  plain.child.kill();
  await plain.ended;

  const watching = start(['--watch'], { WORD: 'shell' });
  await watching.says(/Watching/);
  expect(await greeting()).toBe('ahoy shell');
  rmSync(inProject('.env'));
  await watching.says(/Restarted/);
  expect(await greeting()).toBe('hello shell');
});

/** Attaches as a debugger does, and sets a breakpoint in the route `/greeting`. */
async function breakInGreeting(port: number) {
  const [target] = (await (await fetch(`http://127.0.0.1:${port}/json`)).json()) as { webSocketDebuggerUrl: string }[];
  const socket = new WebSocket(target!.webSocketDebuggerUrl);
  let heard = '';
  socket.addEventListener('message', ({ data }) => (heard += String(data)));
  await once(socket, 'open');
  const columnNumber = DESK.split('\n')[9]!.indexOf('use(words)');
  const params = { urlRegex: 'desk\\.ts$', lineNumber: 9, columnNumber };
  socket.send(JSON.stringify({ id: 1, method: 'Debugger.enable' }));
  socket.send(JSON.stringify({ id: 2, method: 'Debugger.setBreakpointByUrl', params }));
  const hears = (text: string) => waitUntil(text, () => heard.includes(text), { withinMs: 60_000 });
  await hears('"breakpointId"');
  return { hears, resume: () => socket.send(JSON.stringify({ id: 3, method: 'Debugger.resume' })) };
}

test('--inspect breaks in the code that serves, also after a save during a pause', async () => {
  const [port = 0] = await findFreePorts(1);
  const watching = start(['--watch', `--inspect=${port}`]);
  await watching.says(/Watching/);
  const first = await breakInGreeting(port);
  const abandoned = greeting().catch(() => 'cut off');
  await first.hears('Debugger.paused');

  save('desk.ts', DESK.replace('first', 'second'));
  await watching.says(/Restarted/);
  expect(await abandoned).toBe('cut off');
  const second = await breakInGreeting(port);
  const answered = greeting();
  await second.hears('Debugger.paused');
  second.resume();
  expect(await answered).toBe('hello second');

  watching.child.kill('SIGINT');
  expect(await watching.ended).toMatchObject({
    code: 0,
    said: expect.not.stringContaining('Waiting for the debugger'),
  });
});
