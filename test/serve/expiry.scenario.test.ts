import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import path from 'node:path';
import { Bed } from '../bed/bed.ts';
import type { Client } from '../bed/client.ts';
import { judgeLedger } from '../bed/experiment.ts';
import { launch } from '../bed/launch.ts';
import { Project } from '../bed/project.ts';
import { today } from '../bed/versions.ts';
import { sql } from '../harness/database.ts';
import { waitUntil } from '../harness/wait-until.ts';

const file = path.join(import.meta.dirname, '../systems/lockers/system.ts');

describe('a retention of ten seconds', () => {
  const bed = new Bed('lockers');
  const project = new Project(bed, 'lockers', {
    checkout: today,
    env: { LOCKERS_RETENTION: '10s', TRADEWIND_SYSTEM: file },
  });
  let client: Client;
  const items = async (list: string) => (await client.call<{ items: object[] }>(list)).items;
  const answer = async (...request: Parameters<Client['send']>) => {
    const { status, body } = await client.send<{ code?: string }>(...request);
    return [status, body.code].join(' ').trim();
  };
  const until = (what: string, isDone: () => Promise<boolean>) =>
    waitUntil(what, isDone, { withinMs: 90_000, everyMs: 250 });
  const rebuild = async (view: string, query = '') => {
    const state = async () => (await client.call<{ state: string }>(`/views/rentals.${view}/rebuild`)).state;
    await client.call(`/views/rentals.${view}/rebuild${query}`, {});
    await until('the rebuild has ended', async () => (await state()) !== 'running');
    return state();
  };

  beforeAll(async () => {
    client = await (await launch(project, 'serve', { args: [file] })).connect();
    for (const lockerId of ['open', 'closed', 'held']) await client.call('/lockers', { lockerId, label: lockerId });
    const rent = (rentalId: string, lockerId: string, days = 0) =>
      client.call('/rentals', { rentalId, lockerId, days });
    await Promise.all([rent('r1', 'open'), rent('r2', 'closed'), rent('long', 'held', 30)]);
    await until('the lockers are held', async () => (await items('/uses')).length === 3);
    await rebuild('uses');
    for (const lockerId of ['held', 'closed']) await client.call(`/lockers/${lockerId}/scrap`, {});
    await until(
      'the rows have expired',
      async () => (await items('/uses')).length + (await items('/rentals')).length === 3,
    );
  }, 240_000);

  afterAll(() => bed.close());

  test('an ended saga and a closed aggregate are gone, and their ids are refused', async () => {
    // The writes come first, since a read would correct what the process has cached.
    expect(await answer('/rentals', { rentalId: 'r1', lockerId: 'open', days: 0 })).toBe('410 id-expired');
    expect(await answer('/lockers', { lockerId: 'closed', label: 'other' })).toBe('410 id-expired');
    expect(await answer('/rentals/r1')).toBe('410 id-expired');
    expect(await answer('/lockers/closed')).toBe('410 id-expired');
  });

  test('an expired aggregate frees its unique value, and a closed one stays for its open saga', async () => {
    expect(await answer('/lockers', { lockerId: 'new', label: 'closed' })).toBe('200');
    expect(await answer('/lockers', { lockerId: 'newer', label: 'held' })).toBe('409 value-taken');
  });

  test("a view folds a worker's stream that begins again", async () => {
    await client.call('/fines', { rentalId: 'r1', lockerId: 'open' });
    await until('the fine is counted', async () => JSON.stringify(await items('/takings')) === '[{"charges":3}]');
  }, 100_000);

  test('going back to a generation that has missed its notices brings no expired row back', async () => {
    const notices = "select from tradewind_lockers.events where envelope::text ~ 'locker-closed'";
    await until('the notice has expired', async () => (await sql(project.env.DATABASE_URL!, notices)).length === 0);
    expect(await rebuild('uses', '?from=retired')).toBe('done');
    expect(await items('/uses')).toMatchObject([{ lockerId: 'held' }, { lockerId: 'open' }]);
  }, 100_000);

  test('a rebuild gives the same rows, and does not switch to a total that has shrunk', async () => {
    expect(await Promise.all(['progress', 'uses', 'wear', 'takings'].map((each) => rebuild(each)))).toEqual([
      'done',
      'done',
      'done',
      'differs',
    ]);
    expect(await items('/marks')).toEqual([{ id: 'held' }, { id: 'long' }, { id: 'open' }]);
    expect(await items('/rentals')).toEqual([{ rentalId: 'long', lockerId: 'held', events: 2 }]);
    expect(await items('/uses')).toEqual([
      { lockerId: 'held', times: 1 },
      { lockerId: 'open', times: 1 },
    ]);
  }, 100_000);

  test('a saga that is older than the retention still undoes its step, and the ledger holds', async () => {
    await client.call('/rentals/long/cancel', {});
    expect(await judgeLedger(project, ['r1', 'r2', 'long'])).toEqual({
      holds: true,
      says: expect.stringContaining('hold'),
    });
  }, 200_000);

  test('a recovery finds nothing lost, and an operator sees what is stored', async () => {
    const [recovery, stored] = await Promise.all([
      project.tradewind('recover', '--dry-run', '--json'),
      project.tradewind('storage', 'show'),
    ]);
    expect(JSON.parse(recovery)).toMatchObject({ needed: false, losses: [] });
    expect(stored).toMatch(/events of the aggregate locker +\d+ kB[^]*kept for 10s. The last pass was at/);
    expect(await project.tradewind('storage', 'expire', '--dry-run')).toContain('This would go');
  }, 200_000);
});
