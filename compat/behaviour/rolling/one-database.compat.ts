import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { startPostgres } from '@tradewind/start/postgres/server.ts';
import { Launched } from '@tradewind/host/launch.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { withConnection } from '@tradewind/service-runner/postgres/with-connection.ts';
import { waitUntil } from '../../../test/wait-until.ts';
import { releases } from '../../releases.ts';
import { say } from '../harness/progress.ts';
import { cleanEnvironment } from '../harness/run-program.ts';
import { createDataFolder } from '../harness/scratch.ts';
import { commandOf, today, versionOf, type Version } from '../harness/version.ts';

const GUESTS = 8;
const BOOKINGS_A_PHASE = 150;

const release = await versionOf(releases.at(-1)!);
const postgres = await startPostgres({ folder: path.join(createDataFolder('serve'), 'postgres'), say });
await postgres.createDatabases(['hotel']);
const variables = { DATABASE_URL: postgres.url('hotel'), HOST: '127.0.0.1', DRAIN_MS: '0', RATE_PER_SECOND: '10000' };
const serving = new Map<Version, { process: Launched; origin: string }>();
const acknowledged: string[] = [];

afterAll(async () => {
  await Promise.all([...serving.keys()].map((version) => stop(version, 'SIGKILL')));
  await postgres.stop();
});

const hotelOf = ({ root }: Version) => path.join(root, 'examples/hotel');
const tradewind = (version: Version, ...args: string[]) =>
  new Launched(commandOf(version), args, { cwd: hotelOf(version), env: cleanEnvironment(variables) }).ended;
const count = async (rows: string) =>
  (await withConnection(variables.DATABASE_URL, (connection) => connection.query(`select from ${rows}`))).rowCount;

async function serve(version: Version): Promise<void> {
  const [port] = await findFreePorts(1);
  const origin = `http://127.0.0.1:${port}`;
  const env = cleanEnvironment({ ...variables, PORT: String(port) });
  const process = new Launched(commandOf(version), ['serve', hotelOf(version)], { env });
  await process.waitUntil('it is ready', async () => (await fetch(`${origin}/health/ready`).catch(() => {}))?.ok);
  serving.set(version, { process, origin });
}

async function stop(version: Version, signal: NodeJS.Signals): Promise<void> {
  const stopping = serving.get(version)?.process.stop(signal);
  serving.delete(version);
  await stopping;
}

/** Sends a write to any process that serves, and again under the same key until one has answered it. */
async function post(token: string, route: string, body: object): Promise<void> {
  const headers = {
    authorization: `Bearer ${token}`,
    'content-type': 'application/json',
    'idempotency-key': randomUUID(),
  };
  await waitUntil(`${route} is answered`, async () => {
    const { origin } = [...serving.values()][Math.floor(Math.random() * serving.size)]!;
    const answer = await fetch(origin + route, { method: 'POST', headers, body: JSON.stringify(body) }).catch(() => {});
    await answer?.body?.cancel().catch(() => {});
    return answer?.ok === true;
  });
}

test(`the hotel runs on ${release.name} and today's side by side under \`serve\`, and each takes over from the other`, async () => {
  await serve(release);
  const issued = await tradewind(release, 'token', '--role', 'operator');
  expect(issued).toMatchObject({ code: 0 });
  const token = issued.out.trim();
  let isOpen = true;
  const guests = Array.from({ length: GUESTS }, async () => {
    while (isOpen) {
      const id = randomUUID();
      await post(token, '/rooms', { roomId: id });
      await post(token, '/bookings', { bookingId: id, roomId: id, card: id < '2' ? 'expired' : 'visa' });
      acknowledged.push(id);
    }
  });
  const phase = async (what: string, change: () => Promise<void>) => {
    say(what);
    await change();
    const until = acknowledged.length + BOOKINGS_A_PHASE;
    await waitUntil('the bookings go on', () => acknowledged.length >= until);
  };
  await phase("Today's process joins", () => serve(today));
  await phase("Today's process is killed", () => stop(today, 'SIGKILL'));
  await phase("Today's process joins again", () => serve(today));
  await phase(`${release.name} is killed`, () => stop(release, 'SIGKILL'));
  await phase(`${release.name} joins again`, () => serve(release));
  await phase("Today's process is stopped", () => stop(today, 'SIGTERM'));
  isOpen = false;
  await Promise.all(guests);

  for (const version of [release, today])
    expect(await tradewind(version, 'ledger', 'check', '--wait', '120s')).toMatchObject({ code: 0 });
  const ended = `tradewind_bookings.events where envelope ->> 'type' ~ 'bookings.(confirmed|cancelled)'`;
  expect(await count(ended)).toBe(acknowledged.length);
  const held = `tradewind_rooms.events where envelope ->> 'type' ~ 'held' and envelope ->> 'taken' is`;
  expect(Math.min(...(await Promise.all([`${held} null`, `${held} not null`].map(count))).map(Number))).toBeGreaterThan(
    50,
  );
}, 600_000);
