import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { CheckOptions } from '../check.ts';
import { broken, InnTestBed, lineOf } from '../conformance/inn-test-bed.ts';
import { billing, bookings, bookingService, rooms, roomService } from '../conformance/inn.ts';
import { formatCheckResult } from '../format.ts';
import { invariant } from '../invariant.ts';
import { States } from '../states.ts';
import { createSpillFile } from '../system/spill-file.ts';
import { withStateFile } from '../system/state-file.ts';

const TOPIC = 'tradewind.rooms';
const balanced = invariant('balanced', {
  from: [rooms, bookings],
  key: 'bookingId',
  initial: 0,
  on: { Held: (sum) => sum + 1, Released: (sum) => sum - 1, Confirmed: (sum) => sum - 1 },
  holds: (sum) => sum === 0,
});

/** Declares the system of a team that has one service of the inn. */
function teamOf(own: DeclaredService) {
  const external = [rooms, billing, bookings].filter(({ service }) => service !== own.name);
  return assembleSystem(system('team', { services: [own], external, invariants: [balanced] }), [own]);
}

let bed: InnTestBed;
beforeEach(async () => {
  bed = new InnTestBed();
  await bed.open();
  bed.system = teamOf(bookingService);
});
afterEach(() => bed.stop());

const openLog = () => memoryLog({ clock: bed.clock, durable: bed.memory.log });
const checkLater = (options?: Partial<CheckOptions>) => bed.check({ now: bed.clock.now() + 60_000, ...options });

/** Confirms a booking. @returns the record of its hold, and a function that publishes a changed copy of that */
async function bookOne() {
  await bed.book('b1');
  await bed.clock.sleep(5_000);
  const log = openLog();
  const pages = await Promise.all((await log.ends(TOPIC)).map(({ partition }) => log.read(TOPIC, partition, 0, 1)));
  const { key, envelope, partition } = pages.flat()[0]!;
  const repeat = (change?: Partial<Envelope>) => log.publish(TOPIC, [{ key, envelope: { ...envelope, ...change } }]);
  return { partition, repeat };
}

test("an invariant reads a partner's topic, and each event once, also in a continued check", async () => {
  const { repeat } = await bookOne();
  const [folder, spill] = [mkdtempSync(path.join(tmpdir(), 'ledger-')), createSpillFile()];
  for (const kind of ['full', 'continued']) {
    await repeat();
    const result = await withStateFile(path.join(folder, 'state'), (file) =>
      checkLater({ states: new States({ maxBytes: 1_000_000, spill, file }) }),
    );
    expect(result).toMatchObject({ holds: true, inFlight: 0, reading: { kind }, unchecked: { invariants: 0 } });
    expect(lineOf(result, 'balanced')?.judged).toBe(1);
  }
  spill.close();
  rmSync(folder, { recursive: true });
});

test('a key that does not hold is in flight while its events are new, and then a breach', async () => {
  await (await bookOne()).repeat({ id: 'again', streamversion: 2 });
  expect(await bed.check()).toMatchObject({ holds: true, inFlight: 1 });
  expect(broken(await checkLater())).toEqual({ balanced: 'b1: its state is 1' });
});

test('a key is in flight while commands wait for the partner', async () => {
  await (await bookOne()).repeat({ id: 'again', streamversion: 2 });
  await bed.replica('rooms').stop();
  await bed.book('b2');
  await bed.clock.sleep(1_000);
  expect(await checkLater()).toMatchObject({ holds: true, notCaughtUp: ['commands wait in rooms.hold'] });
});

test("a key is in flight while the partner's saga has not read an answer", async () => {
  await bookOne();
  await bed.replica('rooms').stop();
  await bed.book('b2');
  await bed.clock.sleep(1_000);
  await bed.replica('bookings').stop();
  await bed.open([roomService]);
  await bed.clock.sleep(5_000);
  bed.system = teamOf(roomService);
  const notCaughtUp = [expect.stringMatching(/^bookings\.\w+ has not read all of tradewind.rooms/)];
  expect(await checkLater()).toMatchObject({ holds: true, inFlight: 1, notCaughtUp });
});

test('an event that the contract cannot read is named, and causes no breach', async () => {
  const { repeat } = await bookOne();
  await repeat({ id: 'again', streamversion: 2 });
  await repeat({ id: 'newer', streamversion: 3, type: 'tradewind.rooms.released.v2' });
  expect(formatCheckResult(await checkLater())).toContain('rooms cannot read tradewind.rooms.released.v2');
});

test('an invariant is left out, with the reason, if the topic is empty or lacks its beginning', async () => {
  expect(formatCheckResult(await bed.check())).toContain('1 invariant of yours, since rooms has published nothing');
  await openLog().truncate(TOPIC, (await bookOne()).partition, 1);
  expect(formatCheckResult(await checkLater())).toContain('no longer has its oldest events.\nThe ledger holds.');
});
