import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { withBed } from '../bed/bed.ts';
import { launch } from '../bed/launch.ts';
import { Project } from '../bed/project.ts';
import { today } from '../bed/versions.ts';
import { testDatabase, sql } from '../harness/database.ts';
import { copyTickets, edit, releases } from '../planted-bugs/releases.ts';
import { waitUntil } from '../harness/wait-until.ts';

jest.setTimeout(240_000);

// A team's repository has examples/tickets under the tag v1. Each test edits it, and asks whether that can be released.

const COMMAND = path.resolve(import.meta.dirname, '../../platform/cli/tradewind');
const KEYS = { PERSONAL_KEYS_IN_DATABASE: 'true' };
let folder: string;

const git = (...args: string[]) =>
  execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
    cwd: folder,
    stdio: 'pipe',
  }).toString();

function tradewind(line: string, env: Record<string, string> = {}) {
  return new Promise<{ code: number; out: string; err: string }>((resolve) => {
    const options = { cwd: folder, env: { PATH: process.env.PATH, TMPDIR: path.join(folder, '.git'), ...env } };
    execFile(COMMAND, line.split(' '), options, (error, out, err) =>
      resolve({ code: Number(error?.code ?? 0), out, err }),
    );
  });
}

beforeAll(() => {
  folder = copyTickets();
  git('init');
  git('add', '*.ts');
  git('commit', '--message', 'The first release');
  git('tag', 'v1');
});
afterEach(() => void git('checkout', '.'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('simulate --against', () => {
  test('a release that leaves a message set aside fails, and the story tells which version did what', async () => {
    const bikes = path.join(import.meta.dirname, '../systems/bikes');
    const { code, out } = await tradewind(
      `simulate ${bikes}/unprepared.ts --against ${bikes}/first.ts --from 2 --threads 1`,
    );
    expect(out).toMatch(/fleet gets the new version[^]*fleet is rolled back[^]*\(old\) +throws: tradewind\.fleet/);
    expect(out).toMatch(/stays (parked|a dead letter) after the release/);
    expect(out).toMatch(/Replay: npx tradewind simulate .* --against .*first\.ts --seed \d+/);
    expect(code).toBe(1);
  });

  test('a right release passes in any order, and leaves neither a checkout nor a change of the index', async () => {
    edit(folder, releases.right);
    const { code, out } = await tradewind('simulate --against v1 --no-rollback --seeds 8');
    expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('8 seeds, no breach') });
    expect(git('diff', '--cached')).toBe('');
    expect(
      readdirSync(path.join(folder, '.git'), { recursive: true }).filter((each) => /old$/.test(String(each))),
    ).toEqual([]);
  });

  test.each([
    ['--against v9', 'v9 is neither a folder nor a ref of a git repository that has system.ts'],
    ['--against page', 'the folder page has no system.ts'],
    [
      '--against v1 --order sales,till',
      'the order names till, which is none of shows, billing, sales, customers, office, gateway',
    ],
    ['--against .', '. is the new version itself: name the old one, such as HEAD for the last commit'],
    ['--no-rollback', '--order and --no-rollback go with --against'],
  ])('%s is refused in one line', async (flags, line) => {
    expect(await tradewind(`simulate ${flags}`)).toEqual({ code: 2, out: '', err: `tradewind: ${line}\n` });
  });
});

describe('rehearse', () => {
  let database: Awaited<ReturnType<typeof testDatabase>>;
  let reader: string;
  const rehearse = () => tradewind('--topology database rehearse --against v1', { DATABASE_URL: reader });

  beforeAll(async () => {
    database = await testDatabase();
    await withBed('rehearsal', async (bed) => {
      const project = new Project(bed, folder, { checkout: today, env: KEYS });
      const system = await launch(project, 'serve', { databaseUrl: database.url });
      const token = await project.tradewind(
        ...'token --tenant north --customer ada --roles organiser,customer'.split(' '),
      );
      const client = await system.connect({ token });
      const post = (route: string, key: string, body: object) => client.call(route, body, { key });
      const startsAt = new Date(Date.now() + 5 * 86_400_000).toISOString();
      await post('/shows', 'opera', { showId: 'opera', title: 'Carmen', startsAt, price: 4_000 });
      for (const seat of [1, 2])
        await post('/orders', `o${seat}`, {
          orderId: `o${seat}`,
          customerId: 'ada',
          card: 'visa',
          seats: [{ showId: 'opera', seat }],
        });
      const waiting = `select from tradewind_sales.timers where data->>'saga' = 'reminder'`;
      await waitUntil('both reminders wait', async () => (await sql(database.url, waiting)).length === 2);
    });
    // This role can only read, so a write would fail the rehearsal.
    const url = new URL(database.url);
    url.username = `reader_${url.pathname.slice(1)}`;
    url.password = 'secret';
    await sql(database.url, `create role ${url.username} login password 'secret' in role pg_read_all_data`);
    reader = url.href;
  });
  afterAll(() => database.drop());

  test('a right release passes, with notes on what it is meant to change', async () => {
    edit(folder, releases.right);
    const { code, out, err } = await rehearse();
    expect(out + err).toMatch(/^Folded \d+ events into 2 aggregates and 4 rows/);
    expect(out).toContain('Played 4 of 4 open sagas: ends confirmed × 4.');
    expect(out).toContain('note: the aggregate shows.show: the field released is added (× 1)');
    expect(code).toBe(0);
  });

  test('the example of the manual accepts a difference, progress is on stderr, and a malformed file is refused', async () => {
    const manual = readFileSync(path.resolve(import.meta.dirname, '../../docs/build/releases.md'), 'utf8');
    const [, example = ''] = /^```ts\n(\/\/ accepted-differences\.ts\n.*?)^```$/ms.exec(manual) ?? [];
    const file = path.join(folder, 'accepted-differences.ts');
    const quickly = () =>
      tradewind('--topology database rehearse --against v1 --sagas 0 --sample 50', { DATABASE_URL: reader });
    edit(folder, releases.changedEvolve);
    try {
      writeFileSync(file, example);
      expect(await quickly()).toEqual({
        code: 0,
        out: expect.stringMatching(/sample of 50 %[^]*^accepted: the aggregate shows\.show: price .* \(× 1\): \w/m),
        err: expect.stringMatching(/^folding events \[█+\] (\d+)\/\1, \d+ s$/m),
      });
      writeFileSync(file, example.replace('only:', 'if:'));
      expect(await quickly()).toEqual({
        code: 2,
        out: '',
        err: expect.stringMatching(/^[^\n]*accepted-differences\.ts, entry 1, only: [^\n]*\n$/),
      });
    } finally {
      rmSync(file);
    }
  });

  test('the code of neither version reaches a server, and what it prints is no part of the JSON', async () => {
    let requests = 0;
    const server = createServer((_, response) => void ((requests += 1), response.end()));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    try {
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
      appendFileSync(
        path.join(folder, 'ports.ts'),
        `console.log('hello'); await fetch('${url}').catch(() => undefined);`,
      );
      const both = git('stash', 'create').trim();
      const { out } = await tradewind(`--topology database rehearse --json --against ${both}`, {
        DATABASE_URL: reader,
      });
      expect([JSON.parse(out), requests]).toEqual([expect.objectContaining({ holds: true }), 0]);
    } finally {
      server.close();
    }
  });

  test.each([
    ['changedEvolve', /✗ the aggregate shows\.show: price has another value \(× 1\)\n +show-north\/opera: 4000 → 40\n/],
    ['wrongUpcaster', /✗ the aggregate billing\.till: earned\[\] has another value \(× 1\)\n.*: 8000 → 0\n/],
    [
      'removedStep',
      /✗ the saga sales\.reminder: it still waits at wait, and with the old version it ends confirmed \(× 2\)/,
    ],
    [
      'changedKey',
      /✗ the view sales\.orders: only the old version has a row for this key \(× 2\)\n +o1 of the tenant north/,
    ],
  ] as const)('the mistake %s is found', async (mistake, shown) => {
    edit(folder, releases[mistake]);
    const { code, out, err } = await rehearse();
    expect(out + err).toMatch(shown);
    expect(code).toBe(1);
  });
});
