import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import type { Client } from '../bed/client.ts';
import type { EmbeddedSystem } from '../bed/topologies/embedded.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { InstallFolder } from './install-folder.ts';

/** The mistakes of the system below, one a line, so that each has a line number of its own. */
const MISTAKES = `export const mistakes: Record<string, (card: string) => void> = {
  object: (card) => { throw { code: 'declined', card }; },
  nothing: () => { throw undefined; },
  text: () => { throw 'no bell'; },
  await: () => { void charge(); },
  timer: () => { setTimeout(() => { throw new Error('too late'); }); },
};
async function charge() { await 0; throw new Error('the bank is down'); }
`;
const SYSTEM = `import { aggregate, contract, port, post, saga, service, system, view, workload, worker, z } from 'tradewind';
import { mistakes } from './mistakes.ts';
const job = z.object({ jobId: z.string(), card: z.string() });
const jobs = contract('jobs', { commands: { Decide: job, Work: job }, events: { Decided: job, Worked: job } });
const make = (where: string, { jobId, card }: z.infer<typeof job>) => mistakes[jobId.replace(where + '-', '')]?.(card);
const open = () => (mistakes[process.env.MISTAKE ?? '']?.('none'), {});
const bank = port('bank', { open, simulate: () => ({}) });
const run = saga(jobs, 'run', { input: job, id: 'jobId' }).step(jobs.Work, { done: jobs.Worked, mayStay: true });
const parts = [
  aggregate(jobs, 'job', { id: 'jobId', initial: 0, decide: { Decide: (data) => (make('decide', data), jobs.Decided(data)) }, evolve: {} }),
  worker(jobs.Work, { uses: [bank], retries: { attempts: 3 }, run: (data) => (make('work', data), jobs.Worked(data)) }),
  view('list', { from: [jobs], row: job, key: 'jobId', on: { Decided: (_, data) => (make('view', data), data) } }),
  run, post('/runs', run), post('/jobs', jobs.Decide),
];
const visits = { user: async ({ post }) => void (await post('/runs', { jobId: process.env.JOB, card: 'visa' })) };
export default system('faulty', { services: [service(jobs, parts)], workload: workload({ visits }) });
`;
const CARD = 'private-card';
const FORGOTTEN = 'mistakes.ts:8: the bank is down (nothing handles this rejection: is an await missing?)';

let project: InstallFolder;
let system: EmbeddedSystem | undefined;
let client: Client;
beforeAll(() => {
  project = new InstallFolder().useSharedInstall();
  project.write('mistakes.ts', MISTAKES);
  project.write('system.ts', SYSTEM);
  project.write('tsconfig.json', '{ "compilerOptions": { "paths": { "@app/*": ["./*"] } } } // with a comment');
});
afterEach(async () => {
  await system?.close();
  Object.assign(project.env, { REPLICAS: undefined, MISTAKE: undefined, JOB: undefined });
});
afterAll(() => project.remove());

function tradewind(...args: string[]) {
  const { status, stdout, stderr } = project.spawn('node_modules/.bin/tradewind', args);
  return { code: status, said: (stdout + stderr).trim() };
}

async function start(...flags: string[]): Promise<EmbeddedSystem> {
  system = await project.launchFile('system.ts', ...flags);
  // The issuer's key stays in the data folder, so one token serves all tests.
  client = await system.connect({ retryForMs: 0, token: client?.options.token });
  return system;
}

async function expectLine(running: EmbeddedSystem, line: RegExp | string): Promise<void> {
  const has = () =>
    running.launched.err.split('\n').some((each) => (line instanceof RegExp ? line.test(each) : each === line));
  await waitUntil(String(line), has).catch(() => expect(running.launched.err).toBe(line));
  expect(running.launched.err).not.toMatch(/^\s+at |\[object Object\]|private-card/m);
}

test.each([
  ["import '@app/mistakes.ts';", /Cannot find package '@app\/mistakes.ts'; Node.js does not read "paths"/],
  ["import 'not-installed';", /Cannot find package 'not-installed'; install it/],
  ["import './mistakes';", /Cannot find module 'mistakes'; write the file's whole name, .\/mistakes.ts$/],
  ["import './tsconfig.json';", /.*; add `with \{ type: 'json' \}`/],
  ["import { Missing } from './mistakes.ts';", /.* does not provide an export named 'Missing'; if it is a type/],
  ['enum Card { visa }', /TypeScript enum is not supported.*; write a union/],
  ['throw { code: 7 };', /throws \{"code":7\}$/],
])('a file with `%s` is one line with its place', (statement, rest) => {
  project.write('broken.ts', `import 'tradewind';\n${statement}\n`);
  const line = new RegExp(`^tradewind: broken\\.ts:2: ${rest.source}.*$`);
  expect(tradewind('start', 'broken.ts')).toEqual({ code: 2, said: expect.stringMatching(line) });
});

test.each([
  ['start --watch', 2],
  ['simulate', 2],
  ['contracts check', 2],
  ['test', 1],
])('`%s` tells an alias of tsconfig.json in the same line', (command, code) => {
  project.write('alias.test.ts', "import 'tradewind';\nimport '~/mistakes.ts';\n");
  const result = tradewind(...command.split(' '), 'alias.test.ts');
  const line = /^tradewind: alias\.test\.ts:2: Cannot find package '~'; Node.js does not read "paths"/m;
  expect(result).toEqual({ code, said: expect.stringMatching(line) });
  expect(result.said).not.toMatch(command === 'test' ? /^\s+at /m : /\n/);
});

test('what an aggregate, a worker or a view throws is one line with its place, and a dead letter shows it', async () => {
  const running = await start();
  expect(await client.send('/jobs', { jobId: 'decide-nothing', card: CARD })).toMatchObject({ status: 500 });
  await expectLine(running, 'jobs: a request failed with 500: mistakes.ts:3: throws undefined');
  await client.send('/jobs', { jobId: 'view-text', card: CARD });
  await expectLine(running, /^jobs: .* failed on an event: mistakes.ts:4: .*no bell$/);
  await client.send('/runs', { jobId: 'work-object', card: CARD });
  await expectLine(
    running,
    /^jobs: a task of jobs.work failed.*: mistakes.ts:2: throws \{"code":"declined","card":"\[hidden\]"\}$/,
  );
  const list = () => running.project.runSync(project.command, 'dead-letters', 'list');
  await waitUntil('a dead letter', () => list().includes('jobs.work'), { everyMs: 2_000, withinMs: 120_000 });
  expect(list()).toContain('{"code":"declined"');
  expect(project.read('data-of-system/platform.log')).not.toMatch(/\[object Object\]|private-card/);
});

test.each([
  ['await', FORGOTTEN],
  ['timer', 'mistakes.ts:6: too late'],
])(
  'an uncaught error (%s) ends the system with one line and exit code 1, and the log has its stack',
  async (kind, line) => {
    const running = await start();
    await client.send('/jobs', { jobId: `decide-${kind}`, card: CARD });
    await expectLine(running, `tradewind: ${line}`);
    await waitUntil('the end', () => running.launched.child.exitCode === 1);
    expect(project.read('data-of-system/platform.log')).toMatch(
      /"stack":"[^"]*mistakes\.ts:\d[^\n]*an error was not caught/,
    );
  },
);

test('--watch tells a forgotten await, and waits for a save', async () => {
  const running = await start('--watch');
  await client.send('/jobs', { jobId: 'decide-await', card: CARD });
  await expectLine(running, `tradewind: ${FORGOTTEN}`);
  await expectLine(running, 'Nothing serves until a file is saved.');
});

test("a service's own process tells a forgotten await, and is started again", async () => {
  project.env['REPLICAS'] = '2';
  const running = await start();
  await client.send('/jobs', { jobId: 'decide-await', card: CARD });
  await expectLine(running, `jobs: ${FORGOTTEN}`);
  await expectLine(running, /^jobs(-2)? ended \(code 1\): starting it again/);
});

test('a port that cannot be opened is one line with its place', () => {
  project.env['MISTAKE'] = 'object';
  expect(tradewind('start', '--port', '0')).toEqual({
    code: 2,
    said: expect.stringMatching(/(^|\n)tradewind: mistakes.ts:2: throws \{"code":"declined","card":"none"\}$/),
  });
});

test.each([
  ['work-timer', 2, 'too late; a real timer is set at mistakes.ts:6'],
  ['work-object', 1, 'throws at mistakes.ts:2: {"code":"declined"'],
  ['work-await', 1, 'mistakes.ts:8: the bank is down'],
])('the simulation names the place of %s', (job, code, text) => {
  project.env['JOB'] = job;
  // In some seeds, the saga gives up and withdraws its command before that has used up its attempts.
  expect(tradewind('simulate', '--seeds', '10')).toEqual({ code, said: expect.stringContaining(text) });
});
