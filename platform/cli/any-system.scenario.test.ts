import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { RECOVERY_LOCK } from '@tradewind/run/running-system/recovery.ts';
import { createFolder } from '../../test/bed/bed.ts';
import { connectTo } from '../../test/harness/database.ts';
import { runTradewind } from '../../test/harness/run-tradewind.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

jest.setTimeout(120_000);

/**
 * A test system in which room 13 cannot be released, and its booking breaks the view, until the file `mended` exists.
 */
const SYSTEM = `import { existsSync } from 'node:fs';
import { aggregate, contract, defineRoute, get, part, post, Refusal, saga, service, system, view, worker, z } from 'tradewind';
const stay = z.object({ bookingId: z.string(), roomId: z.string(), card: z.string() });
const desk = contract('desk', {
  commands: { Hold: stay, Release: stay, Charge: stay, Clean: stay },
  events: { Cleaned: stay, Requested: stay, Held: stay, Released: stay, Charged: stay, Declined: stay },
});
function unlessBroken(given) {
  if (given.roomId === '13' && !existsSync('mended')) throw new Refusal('door-stuck', 'The door is stuck.');
  return given;
}
const booking = saga(desk, 'booking', { input: stay, id: 'bookingId', started: desk.Requested })
  .step(desk.Hold, { done: desk.Held })
  .undo(desk.Release, { done: desk.Released })
  .step(desk.Charge, { done: desk.Charged, rejected: desk.Declined, mayStay: true });
const stays = view('stays', { from: [desk], row: stay, key: 'bookingId', by: ['card'], on: { Requested: (_, given) => unlessBroken(given) } });
let rings = 0;
const bell = part({ create: () => ({ routes: [defineRoute({
  method: 'POST', path: '/bell', operationId: 'ring', summary: '', tag: 'desk', audience: 'public', roles: [], shared: true, responses: {}, problems: [],
  handle: async () => ({ status: ++rings === 1 ? 503 : 200, body: { rings } }),
})] }) });
export default system('inn', { services: [service(desk, [
  booking,
  bell,
  worker(desk.Hold, { run: (given) => desk.Held(given) }),
  worker(desk.Release, { run: (given) => desk.Released(unlessBroken(given)) }),
  worker(desk.Charge, { run: (given) => (given.card === 'visa' ? desk.Charged(given) : desk.Declined(given)) }),
  post('/bookings', booking),
  aggregate(desk, 'room', { id: 'roomId', initial: 0, decide: { Clean: desk.Cleaned }, evolve: { Cleaned: (times) => times + 1 } }),
  post('/cleanings', desk.Clean),
  get('/bookings', stays, { owner: 'card', shows: 'all' }),
])] });
`;

const LAUNCHER = path.join(import.meta.dirname, 'tradewind');
const env = { PATH: process.env['PATH'] };
let project: string;
let platform: ChildProcess;
const save = (name: string, text: string) => writeFileSync(path.join(project, name), text);

beforeAll(async () => {
  project = createFolder('any');
  save('system.ts', SYSTEM);
  platform = spawn(LAUNCHER, ['start', '--port', '0'], { cwd: project, env, stdio: 'ignore' });
  const isUp = () => readAnnouncement(path.join(project, '.tradewind')) !== undefined || platform.exitCode !== null;
  await waitUntil('the inn to start', isUp, { withinMs: 90_000 });
});
afterAll(async () => {
  if (platform.kill()) await once(platform, 'exit');
  rmSync(project, { recursive: true });
});

const tradewind = (line: string) => runTradewind(path.join(project, '.tradewind'), line.split(' '));
const printed = async (line: string) => (await tradewind(line)).out;
const until = (line: string, wanted: RegExp) =>
  waitUntil(`${line} to print ${wanted}`, async () => wanted.test(await printed(line)), { withinMs: 30_000 });
const refusal = (says: string) => ({ code: 2, out: '', err: expect.stringContaining(says) });

/** Runs a command in a separate process, which can load the user's files. */
function inProject(line: string, variables = {}): Promise<{ code: unknown; out: string; err: string }> {
  return new Promise((resolve) =>
    execFile(LAUNCHER, line.split(' '), { cwd: project, env: { ...env, ...variables } }, (error, out, err) =>
      resolve({ code: error?.code ?? 0, out, err }),
    ),
  );
}

test("a warning of the user's code gets the mark that tells it from the output in a pod's log", async () => {
  save('noisy.ts', "console.warn('one\\ntwo');\nexport { default } from './system.ts';\n");
  const { err } = await inProject('asyncapi noisy.ts', { MARK_ERRORS: 'stderr| ' });
  expect(err).toContain('stderr| one\nstderr| two\n');
});

test("what the user's code logs stays out of the output of --json", async () => {
  save('chatty.ts', "console.log('one\\n\\ntwo');\nexport { default } from './system.ts';\n");
  const { out, err } = await inProject('asyncapi chatty.ts --json', { MARK_ERRORS: '#' });
  expect(JSON.parse(out)).toHaveProperty('asyncapi');
  expect(err).toContain('#one\n#\n#two\n');
});

test('routes are listed, and called with a token and an idempotency key', async () => {
  expect(await printed('routes')).toMatch(/^POST +\/bookings +\[bookingId\] roomId card +Start a booking\.$/m);
  expect(await printed('routes')).not.toContain('/sagas');
  expect(await printed('routes --all')).toContain('/sagas/booking');
  const first = await tradewind('call POST /bookings roomId=1 card=visa --key once');
  expect(await tradewind('call post /bookings {"roomId":"1","card":"visa"} --key once')).toEqual(first);
  const { id, after } = JSON.parse(first.out) as { id: string; after: string };
  expect(JSON.parse(await printed(`call GET /bookings after=${after}`))).toMatchObject({ items: [{ bookingId: id }] });
  expect(JSON.parse(await printed('call GET /bookings --customer amex --json'))).toMatchObject({
    status: 200,
    body: { items: [] },
  });
  expect(await tradewind('call POST /bookings roomId:=1 card=visa')).toMatchObject(refusal('422 roomId: '));
  expect(await tradewind('call POST /rooms')).toMatchObject(refusal('`tradewind routes`'));
});

test('status fetches the API document once', async () => {
  const countFetches = async () => {
    const metrics = await fetch(`${readAnnouncement(path.join(project, '.tradewind'))?.gateway}/metrics`);
    const line = /^(?=.*route="\/openapi.json")(?=.*service="gateway")\w+_count\{.* (\d+)$/m.exec(await metrics.text());
    return Number(line?.[1] ?? 0);
  };
  const before = await countFetches();
  await tradewind('status');
  expect(await countFetches()).toBe(before + 1);
});

test('a change without an idempotency key is sent once, and its failure is told as uncertain', async () => {
  expect(await tradewind('call POST /bell')).toMatchObject({ code: 4, err: expect.stringContaining('look before') });
  expect(JSON.parse(await printed('call POST /bell'))).toEqual({ rings: 2 });
});

test('a stuck saga and a parked record are found in the names of the system, and go on once it is mended', async () => {
  await tradewind('call POST /bookings bookingId=ü@13 roomId=13 card=expired');
  await until(
    'sagas list',
    /^booking +0 +0 +0 +1 +1 +0\n[^]*^booking +ü@13 +compensation-failed +release .*door-stuck/m,
  );
  expect(await printed('status')).toMatch(/^saga booking +1 compensation-failed$/m);
  expect(await printed('sagas show ü@13')).toMatch(
    /^trace +[0-9a-f]{32}$[^]*^hold +done[^]*^charge +stopped[^]*^release \(undoes hold\) +failed[^]*hold: desk\.held\.v1/m,
  );
  expect(await printed('sagas show ü@13')).toMatch(/SagaStarted +operator:olga[^]*SagaStepDone +system/);
  await until(
    'parked list',
    /^desk\.view\.stays\.v1 +1 .* desk\/ü@13 +tradewind\.desk\.requested\.v1 .*door is stuck/m,
  );
  expect(await printed('events tail --topic desk --where roomId=13 --type desk.held')).toMatch(
    /^\S+ +desk\.held\.v1 .* by system$/,
  );
  expect(await printed('events tail --correlation ü@13 --type requested')).toMatch(/^\S+ +desk\.requested\.v1 .*$/);

  expect(await printed('sagas list --step release --reason DOOR --newer-than 1h')).toMatch(
    /^booking +ü@13 .* an operator$/m,
  );
  expect(await printed('sagas list --older-than 1h')).toContain('No open saga matches');
  expect(await printed('sagas resume --reason door --dry-run')).toMatch(
    /^booking +ü@13 +release .*\n1 saga would be resumed\.$/m,
  );
  expect(await printed('sagas cancel --all')).toBe('0 sagas cancelled.');

  save('mended', '');
  expect(await printed('sagas resume ü@13')).toBe('The booking ü@13 goes on.');
  expect(await printed('parked redrive desk.view.stays.v1 --all')).toMatch(/^\d+ records? to be handled again$/);
  await until('sagas list --state cancelled', /^booking +ü@13 +cancelled .*charge-rejected/m);
  await until('parked list', /no parked record/);
  expect(await inProject('ledger check --wait 30s')).toMatchObject({ code: 0 });
});

test('a view is rebuilt, taken back, and its old generation dropped', async () => {
  expect(await printed('projections rebuild stays')).toMatch(/^done .*\ncompared {2}equal: 2 rows$/);
  expect(await printed('projections list')).toMatch(/^desk\.stays +0 +done[^]*^desk\.stays v1 retired +2 /m);
  expect(await tradewind('projections rollback desk.stays')).toMatchObject({ code: 0 });
  expect(await printed('projections drop-old stays')).toContain('desk.stays is gone');
  expect(await printed('projections list')).not.toContain('retired');
});

test('a start over HTTP waits for its outcome if it prefers to', async () => {
  const response = await fetch(`${readAnnouncement(path.join(project, '.tradewind'))?.gateway}/bookings`, {
    method: 'POST',
    body: JSON.stringify({ roomId: '2', card: 'expired' }),
    headers: {
      authorization: `Bearer ${(await printed('token --role operator')).trim()}`,
      'content-type': 'application/json',
      'idempotency-key': 'waits',
      prefer: 'wait=30',
    },
  });
  expect([response.status, await response.json()]).toMatchObject([
    200,
    { outcome: 'cancelled', reason: 'charge-rejected' },
  ]);
});

test('the state of an aggregate is printed at a version, with the events up to it', async () => {
  for (const card of ['first', 'second']) await tradewind(`call POST /cleanings bookingId=b roomId=ü card=${card}`);
  expect(await printed('events state room ü --at 1')).toMatch(
    /^ +1 .* Cleaned .*first.*\n\nThe state at version 1 of 2:\n1$/m,
  );
  expect(await printed('routes')).not.toContain('/aggregates');
});

test.each([
  ['events state bed 1', 'no aggregate "bed"; it has desk.room'],
  ['events state room ü --at yesterday', 'Write a version, or a time'],
  ['sagas show nobody', 'there is no booking "nobody"'],
  ['sagas list --saga order', 'no saga "order"; it has booking'],
  ['sagas resume ü@13', 'saga-not-failed'],
  ['sagas cancel ü@13', 'is not cancelled: it is cancelled'],
  ['sagas cancel', 'an id, or a filter'],
  ['projections rebuild order-history', 'it has desk.stays'],
  ['parked show orders.saga 1', 'it has desk.booking, desk.view.stays.v1'],
  ['events tail --topic orders', 'it has desk'],
  ['events tail --by olga', 'such as operator:olga'],
  ['personal-data erase g-1 --confirm g-2', 'must repeat the id "g-1"'],
  ['orders list', "unknown command 'orders'"],
])('%s is refused in the names of the system', async (line, says) => {
  expect(await tradewind(line)).toMatchObject(refusal(says));
});

test('a backup under load has what was accepted before it, and replaces data only when asked and only if it is whole', async () => {
  const [saved, restored] = [path.join(project, 'saved'), path.join(project, 'restored')];
  const onRestored = (line: string) => runTradewind(restored, line.split(' '));
  const accepted: string[] = [];
  const book = async () => {
    const { id } = JSON.parse(await printed('call POST /bookings roomId=2 card=visa')) as { id: string };
    accepted.push(id);
  };
  await book();
  save('accepted', accepted.join('\n'));
  const token = await printed('token --role operator');
  let done = false;
  const backup = tradewind(`backup ${saved}`).finally(() => (done = true));
  while (!done) await book().then(() => sleep(50));
  expect(await backup).toMatchObject({ code: 0, out: expect.stringContaining('has inn as of') });
  expect(await tradewind(`backup ${saved}`)).toMatchObject(refusal('it is not empty'));
  expect(await tradewind(`restore ${saved} --replace`)).toMatchObject(refusal('is running on'));
  expect(await onRestored(`restore ${project}`)).toMatchObject(refusal('is not a finished backup'));
  expect(await onRestored(`restore ${saved}/backup.json`)).toMatchObject(refusal('is a file, not the folder'));
  expect(existsSync(restored)).toBe(false);

  mkdirSync(restored);
  save('restored/system-name', 'inn');
  save('restored/issuer-key.json', 'former');
  expect(await onRestored(`restore ${saved}`)).toMatchObject(refusal('--replace'));
  const version = readFileSync(path.join(saved, 'files/postgres/PG_VERSION'), 'utf8');
  save('saved/files/postgres/PG_VERSION', '9');
  expect(await onRestored(`restore ${saved} --replace`)).toMatchObject(
    refusal('PG_VERSION is not as it was backed up'),
  );
  expect(readdirSync(restored).sort()).toEqual(['.gitignore', 'issuer-key.json', 'system-name']);
  save('saved/files/postgres/PG_VERSION', version);
  const { replaced } = JSON.parse((await onRestored(`restore ${saved} --replace --json`)).out) as { replaced: string };
  expect(readFileSync(path.join(replaced, 'issuer-key.json'), 'utf8')).toBe('former');

  const second = spawn(LAUNCHER, ['start', '--port', '0', '--data', restored], { cwd: project, env, stdio: 'ignore' });
  try {
    await waitUntil('the restored inn', () => readAnnouncement(restored) !== undefined || second.exitCode !== null);
    const headers = { authorization: `Bearer ${token}` };
    expect((await fetch(`${readAnnouncement(restored)?.gateway}/bookings`, { headers })).status).toBe(200);
    expect(await inProject(`ledger check --data ${restored} --wait 60s --acknowledged accepted`)).toMatchObject({
      code: 0,
    });
  } finally {
    if (second.kill()) await once(second, 'exit');
  }
});

test('a trial copy starts with paused workers, until they are resumed', async () => {
  const [saved, trial] = [path.join(project, 'for-trial'), path.join(project, 'trial')];
  const onTrial = (line: string) => runTradewind(trial, line.split(' '));
  const statuses = async () =>
    new Set(
      (JSON.parse((await onTrial('workers list --json')).out) as { status: string }[]).map(({ status }) => status),
    );
  expect(await tradewind(`backup ${saved}`)).toMatchObject({ code: 0 });
  expect(await onTrial(`restore ${saved}`)).toMatchObject({ code: 0, out: expect.stringContaining('paused workers') });
  const copy = spawn(LAUNCHER, ['start', '--port', '0', '--data', trial], { cwd: project, env, stdio: 'ignore' });
  try {
    await waitUntil('the copy', () => readAnnouncement(trial) !== undefined || copy.exitCode !== null, {
      withinMs: 60_000,
    });
    expect(await statuses()).toEqual(new Set(['paused']));
    expect(await onTrial('workers resume --all')).toMatchObject({ code: 0 });
    expect(await statuses()).toEqual(new Set(['running']));
  } finally {
    if (copy.kill()) await once(copy, 'exit');
  }
});

test('recover leaves a healthy platform alone, and fills a lost log while it has the services stopped', async () => {
  const { databases, gateway } = readAnnouncement(path.join(project, '.tradewind'))!;
  await tradewind('call POST /bookings roomId=4 card=amex');
  await until('events tail', /declined/i);
  expect(await inProject('recover')).toMatchObject({ code: 0, out: expect.stringMatching(/^Nothing to recover/) });
  expect(await inProject('recover --rewind nobody')).toMatchObject(refusal('these services do: desk'));
  const [brokers, desk] = [await connectTo(databases.brokers), await connectTo(databases.desk)];
  try {
    await brokers.query('delete from log.entries; update log.partitions set next_offset = 0');
    expect(await inProject('recover --dry-run')).toMatchObject({
      code: 3,
      out: expect.stringContaining('were missing'),
    });
    await desk.query(`select pg_advisory_lock(${RECOVERY_LOCK})`);
    expect(await inProject('recover')).toMatchObject(refusal('another `tradewind recover` is running'));
  } finally {
    await Promise.all([brokers.end(), desk.end()]);
  }
  const { code, out } = await inProject('recover --json');
  expect([code, JSON.parse(out)]).toMatchObject([0, { topics: [{ topic: 'tradewind.desk' }] }]);
  expect(readAnnouncement(path.join(project, '.tradewind'))?.gateway).toBe(gateway);
  expect((await tradewind('call POST /bookings roomId=3 card=visa')).code).toBe(0);
  expect(await inProject('ledger check --wait 60s')).toMatchObject({ code: 0 });
});

test('the commands.ts of the manual adds its command, and help and completion know nothing of the shop', async () => {
  const manual = readFileSync(path.join(import.meta.dirname, '../../docs/build/commands.md'), 'utf8');
  save('commands.ts', /```ts\n([^]*?)```/.exec(manual)![1]!);
  const [booked, help, parked, completion] = await Promise.all(
    ['book 7', '--help', 'parked redrive --help', 'completion bash'].map(inProject),
  );
  expect(booked).toEqual({ code: 0, out: expect.stringMatching(/^Booking \S+ is requested\.\n$/), err: '' });
  expect(help?.out).toMatch(/^Commands of this system:\n +book .*book a room$[^]*\$ tradewind book 101/m);
  expect(parked?.out).toMatch(/\[booking\][^]*parked redrive desk\.view\.stays\.v1 --all/);
  expect(completion?.out).toContain("' projections rebuild') words='desk.stays ");
  expect(`${help?.out}${completion?.out}`).not.toMatch(/orders|demo|product(?!ion)/);
});

test("a fault in commands.ts is one line with its place, and stops only the system's own commands", async () => {
  save('commands.ts', "import 'tradewind/cli';\nthrow new Error('not yet');\n");
  const err = 'tradewind: commands.ts:2: not yet\n';
  expect(await Promise.all(['book 7', 'parked list', 'routes'].map(inProject))).toMatchObject([
    { code: 2, out: '', err },
    { code: 0, err },
    { code: 0, err: '' },
  ]);
});
