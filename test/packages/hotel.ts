import { expect } from '@jest/globals';
import { globSync } from 'node:fs';
import path from 'node:path';
import { Guests } from '../bed/guests.ts';
import { startLoad } from '../bed/load.ts';
import { ROOT } from '../bed/versions.ts';
import { waitUntil } from '../harness/wait-until.ts';
import type { InstallFolder } from './install-folder.ts';

const EXAMPLE = path.join(ROOT, 'examples/hotel');
const FILES = globSync('*.ts', { cwd: EXAMPLE, exclude: ['*.test.ts'] });
const OWN_INVARIANT = 'a booking holds its room if, and only if, it is confirmed';
const CLIENTS = 8;
const BOOKINGS_IN_A_RUN = 60;

/** Checks the hotel's files as `strict`, with the options and the files that `args` add. */
export function typeErrorsWithHotel(project: InstallFolder, ...args: string[]): string[] {
  return project.typeErrors('--strict', '--target', 'es2022', '--allowImportingTsExtensions', ...args, ...FILES);
}

/** Starts the hotel, kills it under load, restarts it, and asserts that everything it acknowledged is there. */
export async function expectHotelToSurviveKill(project: InstallFolder): Promise<void> {
  const hotel = await project.launchFile('system.ts');
  try {
    const guests = new Guests(await hotel.connect({ retryForMs: 0 }));
    await book(guests, () => hotel.stop('SIGKILL'));
    await hotel.start();
    await book(guests, () => Promise.resolve());
    expect(guests.client.failures).toEqual([]);
    const acknowledged = [...guests.bookings.keys()];

    const { holds, inFlight, invariants } = await hotel.project.checkLedger(acknowledged);
    expect({ holds, inFlight }).toEqual({ holds: true, inFlight: 0 });
    const judged = (says: string) => invariants.find((each) => each.says === says)?.judged;
    expect(judged('what was acknowledged exists once')).toBeGreaterThanOrEqual(acknowledged.length);
    expect(judged('each saga ends once, and has a timer until then')).toBeGreaterThanOrEqual(acknowledged.length);

    const answers = await Promise.all(acknowledged.map((id) => guests.client.send(`/bookings/${id}`)));
    const rows = answers.map(({ body }) => body as { roomId: string; status: string });
    expect(new Set(rows.map(({ status }) => status))).toEqual(new Set(['confirmed', 'cancelled']));
    const taken = rows.filter(({ status }) => status === 'confirmed').map(({ roomId }) => roomId);
    expect(taken).toEqual([...new Set(taken)]);
    expect(judged(OWN_INVARIANT)).toBeGreaterThanOrEqual(taken.length);
  } finally {
    await hotel.close();
  }
}

/**
 * Runs a booking load. Each client adds a room and books it three times, again and again. In every other room, the
 * first card is declined.
 * @param interrupt is called after enough bookings, while the other clients still wait for their answers.
 */
async function book(guests: Guests, interrupt: () => Promise<void>): Promise<void> {
  const [goal, { failures }] = [guests.bookings.size + BOOKINGS_IN_A_RUN, guests.client];
  failures.length = 0;
  const stopLoad = startLoad({ inFlight: CLIENTS }, async (number) => {
    const roomId = await guests.addRoom();
    for (const card of [number % 2 ? 'expired' : 'visa', 'visa', 'visa']) await guests.book(roomId, card);
  });
  await waitUntil('enough bookings', () => guests.bookings.size >= goal || failures.length > 0, { everyMs: 5 });
  const beforeInterruption = [...failures];
  await Promise.all([interrupt(), stopLoad()]);
  expect(beforeInterruption).toEqual([]);
}
