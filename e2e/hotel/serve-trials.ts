import { setTimeout as sleep } from 'node:timers/promises';
import { describeFailures, isReady, type Answer } from '../../test/bed/client.ts';
import type { Verdict } from '../../test/bed/experiment.ts';
import type { Booking, Guests } from '../../test/bed/guests.ts';
import type { Hosted } from '../../test/bed/hosted.ts';
import { startLoad } from '../../test/bed/load.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

/** Two processes of the hotel behind NGINX. */
type Site = Hosted & { guests: Guests; perSecond: number };

const IDLE_MS = 60_000;
/** The polls go on for a second after the last work. */
const WIND_DOWN_MS = 2_000;
/** After a takeover, a killed process's leases and deliveries have expired. */
const TAKEOVER_MS = 10_000;

/** Kills one process under load, starts it again, and then replaces both in turn. */
export async function killAndRoll({ postgres, processes, client, guests, perSecond }: Site): Promise<Verdict> {
  const victim = processes[0]!;
  const [requests, failed] = [client.requests, client.failures.length];
  const stopLoad = startLoad({ perSecond }, () => bookAndRead(guests));
  await sleep(5_000);
  const connections = await postgres.countConnections();
  await victim.stop('SIGKILL');
  const killedAt = performance.now();
  await sleep(TAKEOVER_MS);
  await victim.start();
  const codes: (number | null)[] = [];
  for (const each of processes) {
    await sleep(3_000);
    codes.push(await each.stop());
    await each.start();
  }
  await sleep(3_000);
  await stopLoad();
  const wasInVictim = ({ sentAt, status, headers }: Answer) =>
    sentAt <= killedAt && status === 502 && headers['x-upstream'] === `127.0.0.1:${victim.port}`;
  const failures = client.failures.slice(failed);
  const others = failures.filter((each) => !wasInVictim(each));
  return {
    holds: others.length === 0 && codes.every((code) => code === 0),
    says: `of ${client.requests - requests} requests, ${failures.length - others.length} failed in the killed process and ${others.length} elsewhere (${describeFailures(others)}); exit codes ${codes.join(', ')}; ${connections} connections to the server`,
  };
}

/** Counts statements and CPU in a minute without work, and times the booking after it. */
export async function idle({ postgres, processes, client, guests }: Site): Promise<Verdict> {
  const usual: number[] = [];
  for (let count = 0; count < 21; count += 1) {
    const room = await guests.addRoom();
    await sleep(400);
    usual.push(await timeBooking(guests, room));
  }
  const room = await guests.addRoom();
  await sleep(WIND_DOWN_MS);
  const cpuBefore = processes.map(({ cpuMs }) => cpuMs);
  const statements = await postgres.listStatements(() => sleep(IDLE_MS));
  const shares = processes.map(({ cpuMs }, at) => (100 * (cpuMs - (cpuBefore[at] ?? 0))) / IDLE_MS);
  await client.send('/health/live'); // This opens the connection, and reaches no service.
  const nextMs = await timeBooking(guests, room);
  const rate = statements.length / processes.length / (IDLE_MS / 1_000);
  const [least = 0, median = 0, most = 0] = [0, 10, 20].map((at) => usual.toSorted((a, b) => a - b)[at]);
  return {
    holds: rate <= 2 && shares.every((share) => share <= 1) && nextMs <= 2 * most,
    says: `${rate.toFixed(2)} statements a second a process; ${shares.map((share) => share.toFixed(2)).join(' and ')} % of a core; the next booking took ${nextMs.toFixed(0)} ms, and 21 before it ${least.toFixed(0)} to ${most.toFixed(0)} ms (median ${median.toFixed(0)})`,
  };
}

/** Restarts PostgreSQL under load. Behind a pooler, the processes' connections stay open meanwhile. */
export async function restartDatabase({ postgres, processes, client, guests, perSecond }: Site): Promise<Verdict> {
  const failed = client.failures.length;
  const stopLoad = startLoad({ perSecond }, () => bookAndRead(guests));
  await sleep(3_000);
  await postgres.restart();
  const restartedAt = performance.now();
  await sleep(TAKEOVER_MS);
  for (const each of processes) await waitUntil('a process is ready again', () => isReady(each.origin));
  await stopLoad();
  const failures = client.failures.slice(failed);
  const lastMs = Math.max(restartedAt, ...failures.map(({ sentAt }) => sentAt)) - restartedAt;
  return {
    holds: lastMs < TAKEOVER_MS / 2,
    says: `${failures.length} requests failed (${describeFailures(failures)}), and none that was sent ${(lastMs / 1_000).toFixed(1)} s after the restart`,
  };
}

const pathOf = ({ stay, body }: Booking) => `/bookings/${stay.bookingId}?after=${body.after}`;

async function bookAndRead(guests: Guests): Promise<void> {
  const booking = await guests.book(await guests.addRoom());
  if (booking.ok) await guests.client.send(pathOf(booking));
}

/** Books a room. @returns the milliseconds until the view shows the booking as confirmed */
async function timeBooking(guests: Guests, roomId: string): Promise<number> {
  for (const booking = await guests.book(roomId); ; await sleep(5)) {
    const { status } = await guests.client.call<{ status: string }>(pathOf(booking));
    if (status === 'confirmed') return performance.now() - booking.sentAt;
    if (status !== 'pending') throw new Error(`the booking is ${status}`);
  }
}
