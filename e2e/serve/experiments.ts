import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntil } from '../../test/wait-until.ts';
import type { Failure, Guests } from './guests.ts';
import type { ServingProcess } from './process.ts';
import type { ManagedPostgres } from './servers.ts';

/** Two processes of the hotel behind NGINX. */
export interface Site {
  postgres: ManagedPostgres;
  processes: [ServingProcess, ServingProcess];
  guests: Guests;
  perSecond: number;
}

/** What an experiment has measured, and whether that meets its goal. */
export interface Outcome {
  holds: boolean;
  says: string;
}

const IDLE_MS = 60_000;
/** The polls go on for a second after the last work. */
const WIND_DOWN_MS = 2_000;
/** After a takeover, a killed process's leases and deliveries have expired. */
const TAKEOVER_MS = 10_000;

/** Kills one process under load, starts it again, and then replaces both in turn. */
export async function killAndRoll({ postgres, processes, guests, perSecond }: Site): Promise<Outcome> {
  const [victim] = processes;
  const [requests, failed] = [guests.requests, guests.failures.length];
  const stopLoad = guests.start(perSecond);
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
  const wasInVictim = ({ sentAt, what }: Failure) =>
    sentAt <= killedAt && what.endsWith(`502  from 127.0.0.1:${victim.port}`);
  const failures = guests.failures.slice(failed);
  const others = failures.filter((each) => !wasInVictim(each));
  return {
    holds: others.length === 0 && codes.every((code) => code === 0),
    says: `of ${guests.requests - requests} requests, ${failures.length - others.length} failed in the killed process and ${others.length} elsewhere${summarize(others)}; exit codes ${codes.join(', ')}; ${connections} connections to the server`,
  };
}

/** Counts statements and CPU in a minute without work, and times the booking after it. */
export async function idle({ postgres, processes, guests }: Site): Promise<Outcome> {
  const usual: number[] = [];
  for (let count = 0; count < 21; count += 1) {
    const room = await guests.addRoom();
    await sleep(400);
    usual.push(await guests.timeBooking(room));
  }
  const room = await guests.addRoom();
  await sleep(WIND_DOWN_MS);
  const cpuBefore = processes.map(({ cpuMs }) => cpuMs);
  const statements = await postgres.listStatements(() => sleep(IDLE_MS));
  const shares = processes.map(({ cpuMs }, at) => (100 * (cpuMs - (cpuBefore[at] ?? 0))) / IDLE_MS);
  await guests.connect();
  const nextMs = await guests.timeBooking(room);
  const rate = statements.length / processes.length / (IDLE_MS / 1_000);
  const [least = 0, median = 0, most = 0] = [0, 10, 20].map((at) => usual.toSorted((a, b) => a - b)[at]);
  return {
    holds: rate <= 2 && shares.every((share) => share <= 1) && nextMs <= 2 * most,
    says: `${rate.toFixed(2)} statements a second a process; ${shares.map((share) => share.toFixed(2)).join(' and ')} % of a core; the next booking took ${nextMs.toFixed(0)} ms, and 21 before it ${least.toFixed(0)} to ${most.toFixed(0)} ms (median ${median.toFixed(0)})`,
  };
}

/** Restarts PostgreSQL under load. Behind a pooler, the processes' connections stay open meanwhile. */
export async function restartDatabase({ postgres, processes, guests, perSecond }: Site): Promise<Outcome> {
  const failed = guests.failures.length;
  const stopLoad = guests.start(perSecond);
  await sleep(3_000);
  await postgres.stop();
  await postgres.start();
  const restartedAt = performance.now();
  await sleep(TAKEOVER_MS);
  for (const each of processes) await waitUntil('a process is ready again', () => each.isReady());
  await stopLoad();
  const failures = guests.failures.slice(failed);
  const lastMs = Math.max(restartedAt, ...failures.map(({ sentAt }) => sentAt)) - restartedAt;
  return {
    holds: lastMs < TAKEOVER_MS / 2,
    says: `${failures.length} requests failed${summarize(failures)}, and none that was sent ${(lastMs / 1_000).toFixed(1)} s after the restart`,
  };
}

function summarize(failures: Failure[]): string {
  const kinds = [...Map.groupBy(failures, ({ what }) => what)].map(([what, all]) => `${all.length} × ${what}`);
  return kinds.length > 0 ? ` (${kinds.join('; ')})` : '';
}
