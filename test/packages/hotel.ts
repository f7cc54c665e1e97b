import { expect } from '@jest/globals';
import { randomUUID } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { ROOT, type InstallFolder } from './install-folder.ts';
import { InstalledSystem } from './installed-system.ts';

const EXAMPLE = path.join(ROOT, 'examples/hotel');
const FILES = globSync('*.ts', { cwd: EXAMPLE, exclude: ['*.test.ts'] });
const OWN_INVARIANT = 'a booking holds its room if, and only if, it is confirmed';
const CLIENTS = 8;
const BOOKINGS_IN_A_RUN = 60;

export function copyHotel(project: InstallFolder): void {
  for (const file of FILES) project.write(file, readFileSync(path.join(EXAMPLE, file), 'utf8'));
}

/** Checks the hotel's files as `strict`, with the options and the files that `args` add. */
export function typeErrorsWithHotel(project: InstallFolder, ...args: string[]): string[] {
  return project.typeErrors('--strict', '--target', 'es2022', '--allowImportingTsExtensions', ...args, ...FILES);
}

/** Starts the hotel, kills it under load, restarts it, and asserts that everything it acknowledged is there. */
export async function expectHotelToSurviveKill(project: InstallFolder): Promise<void> {
  const hotel = new InstalledSystem(project, 'system.ts');
  try {
    await hotel.start();
    const beforeKill = await book(hotel, () => hotel.kill());
    await hotel.start();
    const acknowledged = [...beforeKill, ...(await book(hotel, () => Promise.resolve()))];

    project.write('acknowledged.txt', acknowledged.join('\n'));
    const report = hotel.tradewind('ledger', 'check', '--wait', '90s', '--acknowledged', 'acknowledged.txt', '--json');
    const { holds, inFlight, invariants } = JSON.parse(report) as CheckResult;
    expect({ holds, inFlight }).toEqual({ holds: true, inFlight: 0 });
    const judged = (says: string) => invariants.find((each) => each.says === says)?.judged;
    expect(judged('what was acknowledged exists once')).toBeGreaterThanOrEqual(acknowledged.length);
    expect(judged('each saga ends once, and has a timer until then')).toBeGreaterThanOrEqual(acknowledged.length);

    const answers = await Promise.all(acknowledged.map((id) => hotel.call(`/bookings/${id}`)));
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
 * @returns the ids of the bookings that were accepted
 */
async function book(hotel: InstalledSystem, interrupt: () => Promise<void>): Promise<string[]> {
  const acknowledged: string[] = [];
  let rooms = 0;
  let interrupted: Promise<void> | undefined;
  const post = async (target: string, body: object) => {
    const answer = await hotel.call(target, body);
    if (answer.status >= 300) throw new Error(`POST ${target} was answered with ${JSON.stringify(answer)}`);
  };
  const bookOneRoom = async () => {
    const roomId = randomUUID();
    const first = rooms++ % 2 ? 'expired' : 'visa';
    await post('/rooms', { roomId });
    for (const card of [first, 'visa', 'visa']) {
      const bookingId = randomUUID();
      await post('/bookings', { bookingId, roomId, card });
      if (acknowledged.push(bookingId) >= BOOKINGS_IN_A_RUN) interrupted ??= interrupt();
    }
  };
  const client = async () => {
    while (!interrupted)
      await bookOneRoom().catch((error: unknown) => {
        if (hotel.isStarted) throw error;
      });
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
  await interrupted;
  return acknowledged;
}
