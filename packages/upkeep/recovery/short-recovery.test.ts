import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { changeCheckpoint } from '@tradewind/event-store/continuity/recovery.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { bank, TravelBed } from './conformance/short-recovery-bed.ts';
import { readQueue } from './sagas/waiting-commands.ts';
import type { SystemReport } from './system/report.ts';

const TRAVELLED = 'held printed charged confirmed';
const UNDONE = 'held released charged refunded cancelled';

let bed: TravelBed;
beforeEach(() => open());
afterEach(() => bed.stop());

/** Opens a new system with a past, and waits until its bookmarks are behind that. */
async function open(past = 3, settings = {}): Promise<void> {
  await bed?.stop();
  bed = await new TravelBed().open(settings);
  await bed.book(...Array.from({ length: past }, (_, at) => `past-${at}`));
  await bed.clock.sleep(35_000);
  bed.charges.clear();
}

const noticed = () => bed.clock.sleep(12_000);
const cancel = (id: string) => bed.call(`POST /trips/${id}/cancel`).then(() => bed.clock.sleep(1_000));
const repairs = ({ sagas }: SystemReport) => sagas.map(({ id, action }) => `${id} ${action}`).sort();
const losses = (report: SystemReport) => report.losses.map(({ kind, subject }) => `${kind} ${subject}`).sort();
const portsOf = (name: string) => bed.replicas.get(name)!.ports;

/** Restores databases. The log has all of `kept`, but lacks the cancellation of `undone`, and the saga `lost`. */
async function loseTrips(names = ['trips']): Promise<void> {
  await bed.book('undone');
  const restore = bed.backUp(...names);
  await bed.book('kept');
  bed.cutOff.add('trips');
  await bed.book('lost');
  await cancel('undone');
  restore();
  await noticed();
}

/** Restores the bank, which then lacks the charge of this trip, and its receipt. */
async function loseCharge(id: string): Promise<void> {
  const restore = bed.backUp('bank');
  await bed.book('earlier');
  bed.charges.clear();
  bed.cutOff.add('bank');
  await bed.book(id);
  expect(bed.charges.size).toBe(1);
  restore();
  await noticed();
}

test('only the restored service is held, and a trip that is booked meanwhile waits for it', async () => {
  const restore = bed.backUp('seats');
  await bed.book('before');
  restore();
  await bed.book('meanwhile');
  expect(await bed.recover({ dryRun: true })).toMatchObject({ extent: 'short', needed: true, held: ['seats'] });
  expect(await bed.replicas.get('seats')!.service.unreadyReasons()).toHaveLength(1);
  expect(await bed.recover()).toMatchObject({ held: ['seats'], losses: [] });
  expect(await bed.outcomes('before', 'meanwhile')).toEqual([TRAVELLED, TRAVELLED]);
  expect(bed.costs.stops).toBe(0);
  expect(await bed.recover()).toMatchObject({ extent: 'short', needed: false });
});

test.each([
  ['before a service was added', 3_600_000, 'short'],
  ["after a service's backup", 0, 'full'],
])('a refill %s, %i ms ago, makes its recovery %s', async (_, agoMs, extent) => {
  const restore = bed.backUp('seats');
  await bed.book('later');
  await new TypedLevels('refills', {}).replace(portsOf('trips').store!, { 'tradewind.trips': bed.clock.now() - agoMs });
  restore();
  await noticed();
  expect(await bed.recover()).toMatchObject({ extent, losses: [] });
});

test('with `restored`, a service that has only failed over is not held, but one that lacks events is', async () => {
  const restore = bed.backUp('seats', 'bank');
  await bed.book('before');
  bed.backUp('trips')();
  restore();
  await noticed();
  expect((await bed.recover({ restored: ['seats'] })).held.toSorted()).toEqual(['bank', 'seats']);
  expect(await bed.recover()).toMatchObject({ held: ['trips'], losses: [] });
  await bed.book('after');
  expect(await bed.outcomes('before', 'after')).toEqual([TRAVELLED, TRAVELLED]);
});

test.each([[['trips']], [['trips', 'seats', 'bank']]])(
  'a short and a full recovery of %j repair the same',
  async (names) => {
    const play = async (full: boolean) => {
      await open();
      await loseTrips(names);
      const report = await bed.recover({ full });
      const recovered = report.databases.map((each) => each.recovered);
      return {
        recovered,
        repairs: repairs(report),
        losses: losses(report),
        ends: await bed.outcomes('kept', 'lost', 'undone'),
      };
    };
    const short = await play(false);
    expect(short).toMatchObject({
      repairs: ['lost compensated', 'undone continued'],
      ends: [TRAVELLED, UNDONE, UNDONE],
    });
    expect(await play(true)).toEqual(short);
  },
);

test('ten times the history is not read', async () => {
  const play = async (past: number) => {
    await open(past);
    await loseTrips(['trips', 'bank']);
    await bed.recover();
    return bed.costs.read;
  };
  const little = await play(300);
  expect(await play(3_000)).toBeLessThan(1.2 * little);
}, 120_000);

test('a recovery that dies at any write is finished by the next one', async () => {
  for (let diesAt = 1, hasDied = true; hasDied; diesAt += 1) {
    await open();
    await loseTrips(['trips', 'bank']);
    const first = await bed.recover({ diesAt }).catch(() => undefined);
    hasDied = first === undefined || first.unfinished === true;
    await bed.clock.sleep(2_000);
    const second = await bed.recover();
    const named = losses(first ?? second);
    expect([diesAt, named, bed.costs.stops]).toEqual([diesAt, ['saga trip-lost'], 0]);
    expect([diesAt, await bed.outcomes('kept', 'lost', 'undone')]).toEqual([diesAt, [TRAVELLED, UNDONE, UNDONE]]);
  }
}, 120_000);

test('a recovery that was interrupted after its hold does not take newer writes for recovered ones', async () => {
  await loseTrips();
  const reachOf = ({ databases }: SystemReport) => databases.find(({ service }) => service === 'trips')?.knownUntil;
  const known = reachOf(await bed.recover({ dryRun: true }));
  const interrupt = new AbortController();
  const onStep = (step: string) => step.includes('has ended') && interrupt.abort();
  await expect(bed.recover({ signal: interrupt.signal, onStep })).rejects.toThrow();
  await noticed().then(() => bed.book('newer'));
  const report = await bed.recover();
  expect([reachOf(report), report.notes]).toEqual([known, [expect.stringContaining('An earlier run')]]);
  expect(await bed.outcomes('lost', 'newer')).toEqual([UNDONE, TRAVELLED]);
});

test('a saga gets the answer that its consumer had not read yet at the backup', async () => {
  bed.stalled.add('trips');
  await bed.book('behind');
  await noticed();
  const restore = bed.backUp('trips');
  bed.cutOff.add('trips');
  bed.stalled.clear();
  await noticed();
  restore();
  await noticed();
  expect(repairs(await bed.recover())).toEqual(['behind continued']);
  expect(await bed.outcomes('behind')).toEqual([TRAVELLED]);
});

test('the backup of a release without bookmarks is recovered by its times', async () => {
  await loseTrips();
  await changeCheckpoint(portsOf('trips').store!, ({ marks, identity, run }) => ({ marks, identity, run }));
  expect((await bed.recover()).extent).toBe('short');
  expect(await bed.outcomes('past-0', 'kept', 'lost', 'undone')).toEqual([TRAVELLED, TRAVELLED, UNDONE, UNDONE]);
});

test.each(['replace', 'restart'] as const)(
  'a saga that only a %s has lost is found after further work and restarts',
  async (how) => {
    const restore = bed.backUp('trips');
    bed.cutOff.add('trips');
    await bed.book('lost');
    restore(how);
    await noticed();
    await bed.book('later');
    await noticed();
    bed.backUp('trips')('restart');
    await noticed();
    expect(repairs(await bed.recover())).toEqual(['lost compensated']);
    expect(await bed.outcomes('lost', 'later')).toEqual([UNDONE, TRAVELLED]);
    expect((await bed.recover()).needed).toBe(false);
  },
);

test('a replacement of more than a day ago is left to a full recovery', async () => {
  bed.backUp('trips')();
  await noticed();
  await bed.stop();
  await bed.clock.sleep(25 * 3_600_000);
  await bed.open();
  expect(await bed.recover()).toMatchObject({ needed: false, notes: [expect.stringContaining('--full')] });
  await bed.recover({ full: true });
  expect((await bed.recover()).notes).toEqual([]);
});

test('a service that serves despite a mismatch is held for its recovery', async () => {
  await open(3, { ON_LOG_MISMATCH: 'serve' });
  const restore = bed.backUp('trips');
  await bed.book('kept');
  restore();
  await bed.recover();
  expect(await bed.outcomes('kept')).toEqual([TRAVELLED]);
});

test('a log that has lost its last events gets a full recovery, though no checkpoint names them', async () => {
  await bed.book('last');
  await bed.stop();
  for (const { records } of bed.memory.log.topic('tradewind.trips').partitions)
    records.splice(0, Infinity, ...records.filter(({ line }) => !line.includes('trip-last')));
  for (const { leases } of bed.memory.log.groups.values()) for (const lease of leases.values()) lease.position = 0;
  expect(await bed.recover()).toMatchObject({ extent: 'full', topics: [{ topic: 'tradewind.trips' }] });
  expect(await bed.outcomes('last')).toEqual([TRAVELLED]);
});

test('the lost commands of a reaction and of a patient saga are sent again, and no others', async () => {
  await bed.book('printed');
  const restore = bed.backUp('seats');
  bed.cutOff.add('seats');
  await bed.clock.sleep(25_000);
  await bed.book('patient');
  restore();
  await noticed();
  const report = await bed.recover();
  expect([repairs(report), report.rebuilt]).toMatchObject([['patient asked-again'], [{ service: 'trips', count: 1 }]]);
  expect(await bed.outcomes('printed', 'patient')).toEqual([TRAVELLED, TRAVELLED]);
});

test('a lost charge is finished and refunded if its saga is cancelled', async () => {
  await loseCharge('open');
  await cancel('open');
  await bed.recover();
  expect([await bed.outcomes('open'), bed.charges.size]).toEqual([[UNDONE], 0]);
});

test('a lost saga is found in the queue of a participant that is down', async () => {
  const [restore, resume] = [bed.backUp('trips'), await bed.pause('seats')];
  bed.cutOff.add('trips');
  await bed.book('lost');
  restore();
  await noticed();
  expect(repairs(await bed.recover())).toEqual(['lost compensated']);
  await resume();
  expect(await bed.outcomes('lost')).toEqual([expect.stringMatching(/^(held released )?cancelled$/)]);
});

describe('a release that has no right on the others', () => {
  test('refunds a lost charge', async () => {
    await loseCharge('open');
    await cancel('open');
    await bed.recover({ release: ['bank'] });
    expect([await bed.outcomes('open'), bed.charges.size]).toEqual([['held released refunded cancelled'], 0]);
  });

  test('refunds no charge that was only overtaken', async () => {
    await loseCharge('open');
    await bed.book('overtaken');
    await cancel('overtaken');
    const late = await portsOf('bank').tasks!.consume(bank.Charge.queue, { prefetch: 9 }, async () => ({
      type: 'retry',
      reason: 'late',
      uncounted: true,
      delayMs: 15_000,
    }));
    await bed.clock.sleep(100).then(() => late.stop());
    await bed.recover({ release: ['bank'] });
    expect([await bed.outcomes('overtaken'), bed.refunds]).toEqual([[UNDONE], ['known']]);
  });

  test('knows a compensation that comes again', async () => {
    const restore = bed.backUp('bank');
    await bed.book('undone');
    const resume = await bed.pause('bank');
    await cancel('undone');
    const { tasks } = portsOf('trips');
    const { messages } = await readQueue(tasks!, bank.Refund.queue, { clock: bed.clock, signal: undefined });
    await resume().then(noticed);
    restore();
    await bed.recover({ release: ['bank'] });
    const toTask = (envelope: Envelope) => ({
      exchange: bank.Refund.exchange.name,
      routingKey: bank.Refund.queue,
      envelope,
    });
    await tasks!.publish(messages.map(toTask));
    expect([messages.length, await bed.outcomes('undone'), bed.refunds]).toEqual([1, [UNDONE], ['known']]);
  });

  test('undoes its lost sagas, while another release is recovered too', async () => {
    await loseTrips(['trips', 'bank']);
    await Promise.all([bed.recover({ release: ['trips'] }), bed.recover({ release: ['bank'] })]);
    expect(await bed.outcomes('kept', 'lost', 'undone')).toEqual([TRAVELLED, UNDONE, UNDONE]);
  });

  test('finds what a participant has answered only after the recovery, when it is run again', async () => {
    await bed.book('undone');
    const [restore, ...resumes] = [bed.backUp('trips'), await bed.pause('seats'), await bed.pause('bank')] as const;
    bed.cutOff.add('trips');
    await bed.book('lost');
    await cancel('undone');
    restore();
    await noticed();
    expect(repairs(await bed.recover({ release: ['trips'] }))).toEqual([]);
    await noticed();
    for (const resume of resumes) await resume();
    await noticed();
    expect(losses(await bed.recover({ release: ['trips'] }))).toEqual(['effect trip-undone', 'saga trip-lost']);
    expect(await bed.outcomes('lost')).toEqual(['held released cancelled']);
  });
});
