import path from 'node:path';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { createProgress } from '@tradewind/client/progress.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import { storeErrors, type EventStore } from '@tradewind/event-store/port.ts';
import { runCommand } from '@tradewind/simulator/run-command.ts';
import { sql } from '../../../test/harness/database.ts';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { OneDatabaseBed } from '../../../test/harness/one-database.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { seating, type Variant } from './conformance/seats.ts';

jest.setTimeout(120_000);

describe('on PostgreSQL, with two processes', () => {
  let bed: OneDatabaseBed;
  beforeEach(async () => void (bed = await OneDatabaseBed.open()));
  afterEach(() => bed.close());

  async function serve(variant: Variant) {
    const { declared } = seating({ timeout: '1h', ...variant });
    const [one, other] = [await bed.serve(declared), await bed.serve(declared)];
    const hasEnded = async (jobId: string) =>
      (await bed.request(other, `GET /jobs/${jobId}`)).body['status'] === 'ended';
    return {
      start: (jobId: string, seat = jobId) => bed.request(one, 'POST /jobs', { jobId, seat }),
      cancel: (jobId: string) => bed.request(other, `POST /jobs/${jobId}/cancel`, {}),
      skip: (jobId: string) =>
        bed.request(other, `POST /sagas/taking/${jobId}/skip`, { step: 'take', reason: 'hangs' }),
      untilEnded: (jobId: string) => waitUntil(`the end of ${jobId}`, () => hasEnded(jobId), { withinMs: 30_000 }),
      /** Waits for the ledger. @returns who has a seat, and the streams in which the workers have answered */
      async settle() {
        expect(await bed.checkLedger(declared)).toMatchObject({ holds: true, inFlight: 0 });
        const jobs = await sql(bed.url, 'select job from tradewind_desk__tables.seats');
        const events = await sql(
          bed.url,
          "select stream from tradewind_desk.events where stream ~ '^(take|free):' order by 1",
        );
        return { seated: jobs.map(({ job }) => job), answers: events.map(({ stream }) => stream) };
      },
    };
  }

  const untilStored = (where: string) =>
    waitUntil(where, async () => (await sql(bed.url, `select from tradewind_desk.levels where ${where}`)).length > 0);

  test('a step that fails or still runs has nothing to undo, and cannot commit once it is cancelled or skipped', async () => {
    const [running, gate] = [new Set<string>(), Promise.withResolvers<void>()];
    const office = await serve({ afterTake: (jobId) => (running.add(jobId), gate.promise) });
    await office.start('fails', 'taken');
    await untilStored("data::text like '%duplicate key%'");
    await Promise.all([office.start('runs'), office.start('skipped')]);
    await waitUntil('both calls', () => running.size === 2);
    await Promise.all([office.cancel('fails'), office.cancel('runs'), office.skip('skipped')]);
    await Promise.all(['fails', 'runs', 'skipped'].map(office.untilEnded));
    await untilStored("data::text like '%withdrawn%'");
    gate.resolve();
    expect(await office.settle()).toEqual({ seated: ['owner'], answers: [] });
  });

  test('a step whose calls pass their deadline has nothing to undo, and reaches no port afterwards', async () => {
    const gate = Promise.withResolvers<void>();
    let [calls, rings] = [0, 0];
    const afterTake: Variant['afterTake'] = (_, ring) => ((calls += 1), gate.promise.then(ring));
    const office = await serve({ deadline: '300ms', afterTake, onRing: () => (rings += 1) });
    await office.start('slow');
    await waitUntil('a second call', () => calls > 1);
    await office.cancel('slow');
    await office.untilEnded('slow');
    gate.resolve();
    expect({ ...(await office.settle()), rings }).toEqual({ seated: ['owner'], answers: [], rings: 0 });
  });

  test('a step that does not say that it is confined may have acted outside, so it is finished and undone', async () => {
    const gate = Promise.withResolvers<void>();
    let calls = 0;
    const office = await serve({ confined: false, afterTake: () => ((calls += 1), gate.promise) });
    await office.start('fetches');
    await waitUntil('the call', () => calls > 0);
    await office.cancel('fetches');
    gate.resolve();
    expect(await office.settle()).toEqual({ seated: ['owner'], answers: ['free:fetches', 'take:fetches'] });
    expect(() => seating({ confined: true, listsBell: true })).toThrow('uses the port bell');
  });

  test.each([true, false])('a step that has used a port is finished and undone (listed: %s)', async (listsBell) => {
    let [rings, isMended] = [0, false];
    const afterTake: Variant['afterTake'] = async (_, ring) => {
      // The step swallows whatever the port throws.
      const hasRung = await Promise.resolve()
        .then(ring)
        .then(
          () => true,
          () => false,
        );
      if (hasRung && !isMended) throw new Error('a bug');
    };
    const office = await serve({ listsBell, afterTake, onRing: () => (rings += 1) });
    await office.start('loud');
    await waitUntil('a ring', () => rings > 0);
    await office.cancel('loud');
    await untilStored("name like 'receipt:%take%' and data -> 'awaitedBy' is not null");
    isMended = true;
    expect(await office.settle()).toEqual({ seated: ['owner'], answers: ['free:loud', 'take:loud'] });
    expect(bed.logged.join().includes('list the port bell in its uses')).toBe(!listsBell);
  });
});

describe('in memory', () => {
  let bed: SystemTestBed;
  beforeEach(() => void (bed = new SystemTestBed()));
  afterEach(() => bed.stop());

  const { office } = seating({ timeout: '1h' });

  async function cancel(replica: Replica) {
    await bed.request(replica, 'POST /jobs/j1/cancel');
    return ending(bed, replica, '/jobs/j1');
  }

  test.each([
    ['before its commit has nothing to undo', false, []],
    ['before it hears of its commit is undone', true, ['taken', 'freed']],
  ])('a step whose process dies %s', async (_, commits, happened) => {
    let isDead = false;
    const dying = (store: EventStore & Outbox): typeof store => ({
      ...store,
      async append(writes, effects) {
        if (!isDead && !effects?.transaction) return store.append(writes, effects);
        if (!isDead) await bed.request(first, 'POST /jobs/j1/cancel').then(() => (isDead = true));
        if (commits && effects?.transaction) await store.append(writes, effects);
        throw storeErrors.error('store-unavailable');
      },
    });
    const first = await bed.start(office, { ports: ({ store }) => ({ store: store && dying(store) }) });
    await bed.request(first, 'POST /jobs', { body: { jobId: 'j1', seat: 'a1' } });
    await bed.clock.sleep(50);
    await first.stop();
    expect(await ending(bed, await bed.start(office), '/jobs/j1')).toMatchObject({
      status: 'ended',
      outcome: 'cancelled',
    });
    await bed.clock.sleep(40_000);
    expect([isDead, bed.happened('desk')]).toEqual([true, happened]);
    await expectLedgerToHold(bed, office);
  });

  test.each([
    [[false, false], 'ended'],
    [[true, false], 'compensating'],
    [[false, true], 'compensating'],
  ])('the calls of each release count: if they list a port as %j, the saga is %s', async (releases, status) => {
    for (const listsBell of releases) {
      const replica = await bed.start(seating({ listsBell, timeout: '1h' }).office);
      await bed.request(replica, 'POST /jobs', { key: 'once', body: { jobId: 'j1', seat: 'taken' } });
      await bed.clock.sleep(3_000);
      await replica.stop();
    }
    expect(await cancel(await bed.start(office))).toMatchObject({ status });
  });
});

test('in some seeds with faults, each saga of a failing step ends, and the ledger holds', async () => {
  const { lines } = await runCommand({
    file: path.join(import.meta.dirname, 'conformance/seats.ts'),
    scenarios: ['platform', 'restores'],
    seeds: { from: 1, count: 4 },
    threads: 1,
    progress: createProgress({ write: () => undefined }),
    replayCommand: (seed) => `replay ${seed}`,
  });
  expect(lines.join('\n')).toMatch(/no breach$/);
});
