import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { compileCache } from '../../../test/harness/compile-cache.ts';

const ROOT = path.join(import.meta.dirname, '../../..');
const SYSTEM = `import { aggregate, contract, counter, get, post, saga, service, system, z } from '${ROOT}/platform/library/index.ts';
const job = z.object({ jobId: z.string() });
const jobs = contract('jobs', { commands: { Open: job, Close: job }, events: { Opened: job, Closed: job } });
const one = aggregate(jobs, 'job', { id: 'jobId', initial: { at: new URL('file:///') }, decide: { Open: jobs.Opened, Close: jobs.Closed }, evolve: {} });
const run = saga(jobs, 'run', { input: job, id: 'jobId' })
  .step(jobs.Open, { done: jobs.Opened })
  .step(jobs.Close, { done: jobs.Closed });
const parts = [one, run,
  post('/jobs', jobs.Open, { roles: ['customer'] }),
  get('/jobs/{jobId}', one, { roles: ['customer'] }),
  counter('opened', jobs.Opened),
];
export default system('old', { services: [service(jobs, parts)] });
`;

test('a start lists each refusal of the declaration and of the variables at once, before it connects', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-refusals-'));
  try {
    writeFileSync(path.join(folder, 'system.ts'), SYSTEM);
    const env = {
      ...compileCache,
      DATABASE_URL: 'postgres://database.invalid/old',
      TOKENS_ISSUER: 'https://login.invalid/',
      TOKENS_JWKS_URL: 'https://login.invalid/keys',
    };
    const command = [path.join(ROOT, 'services/shop/cli.ts'), 'serve', 'system.ts'];
    const { status, stderr } = spawnSync(process.execPath, command, { cwd: folder, env, encoding: 'utf8' });
    expect(stderr.trimEnd().split('\n')).toEqual([
      'tradewind: 8 things must change:',
      ...[
        /^ {2}system.ts:4: the aggregate job has .*: use plain objects/,
        /^ {2}system.ts:6: the step open .* has no undo.*mayStay: true/,
        /^ {2}system.ts:7: the step close .* has no undo/,
        /^ {2}system.ts:9: POST \/jobs is open to the role customer.*takes: 'all'/,
        /^ {2}system.ts:10: GET \/jobs\/{jobId} is open to the role customer.*shows: 'all'/,
        /^ {2}system.ts:11: the counter opened .*: opened_total/,
        /^ {2}TOKENS_AUDIENCE: is missing/,
        /^ {2}DATABASE_URL: .* add sslmode=verify-full/,
      ].map((line) => expect.stringMatching(line)),
    ]);
    expect(status).toBe(2);
  } finally {
    rmSync(folder, { recursive: true });
  }
}, 30_000);

const SOUND = `import { contract, id, post, saga, service, system, worker, z } from '${ROOT}/platform/library/index.ts';
const job = z.object({ jobId: id });
const jobs = contract('jobs', { commands: { Run: job }, events: { Ran: job } });
const running = saga(jobs, 'job', { input: job, id: 'jobId' }).step(jobs.Run, { done: jobs.Ran, mayStay: true });
const parts = [worker(jobs.Run, { run: (data) => jobs.Ran(data) }), post('/jobs', running)];
export default system('old', { services: [service(jobs, parts)] });
`;

/** Runs a command in a project with a refused system.ts. The folders `sound` and `refused` hold further versions. */
function runInProject(line: string) {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-refusals-'));
  try {
    for (const [name, text] of Object.entries({ '.': SYSTEM, sound: SOUND, refused: SYSTEM })) {
      mkdirSync(path.join(folder, name), { recursive: true });
      writeFileSync(path.join(folder, name, 'system.ts'), text);
    }
    const command = [path.join(ROOT, 'services/shop/cli.ts'), ...line.split(' ')];
    return spawnSync(process.execPath, command, { cwd: folder, env: compileCache, encoding: 'utf8' });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test.each(['outline', 'simulate', 'simulate --against sound', '--topology database rehearse --against sound'])(
  '`%s` lists each refusal too',
  (line) => {
    const { status, stderr } = runInProject(`${line} system.ts`);
    expect(stderr).toMatch(/^tradewind: 6 things must change:\n( {2}system.ts:\d+: .+\n){6}$/);
    expect(status).toBe(2);
  },
  30_000,
);

test('the refusals of an old version are listed as those of the old version', () => {
  const { status, stderr } = runInProject('simulate --against refused sound/system.ts');
  expect(stderr).toMatch(/^tradewind: the old version: 6 things must change:\n( {2}\S*system.ts:\d+: .+\n){6}$/);
  expect(status).toBe(2);
}, 30_000);

test('a missing key store is named together with a missing database', () => {
  const command = [path.join(ROOT, 'services/shop/cli.ts'), 'serve', 'examples/tickets/system.ts'];
  const { stderr } = spawnSync(process.execPath, command, { cwd: ROOT, env: compileCache, encoding: 'utf8' });
  expect(stderr).toMatch(/^ {2}DATABASE_URL: /m);
  expect(stderr).toMatch(/^ {2}PERSONAL_KEYS_URL: is missing/m);
}, 30_000);
