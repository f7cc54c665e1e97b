import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { outcomeChannel } from '@tradewind/core/http/prefer-wait.ts';
import { openDatabaseIssuer } from '@tradewind/run/running-system/one-database/issuer.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import { contract, id, post, saga, service, z } from 'tradewind';
import { sql } from '../harness/database.ts';
import { OneDatabaseBed } from '../harness/one-database.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { libraryOf } from '../systems/sample-library.ts';

jest.setTimeout(90_000);

const oven = contract('oven');
const baking = saga(oven, 'baking', { input: z.object({ loafId: id }), id: 'loafId' }).wait('2s');
const bakery = libraryOf(service(oven, [post('/loaves', baking)]));

let bed: OneDatabaseBed;
let processes: RunningSystem[];
beforeEach(async () => {
  bed = await OneDatabaseBed.open();
  processes = await Promise.all([bed.serve(bakery), bed.serve(bakery)]);
});
afterEach(() => bed.close());

const wakeups = () => processes.flatMap((each) => each.current()?.brokers.wakeup ?? []);

/** Waits until an outcome that either process hints is heard in the other. */
async function untilAcquainted(round: string): Promise<void> {
  for (const [from, to] of [wakeups(), wakeups().reverse()]) {
    const channel = outcomeChannel('oven', `${round}-${wakeups().indexOf(from!)}`);
    let isHeard = false;
    to!.listen(channel, () => (isHeard = true));
    await waitUntil('the other process hears a hint', () => (from!.wake(channel), to!.expect!(channel) && isHeard));
  }
}

async function countRequests(): Promise<number> {
  const metrics = processes.map((each) => each.current()!.services[0]!.metrics.metrics());
  const counts = (await Promise.all(metrics)).join('\n').matchAll(/^http_\w+_count\{.*"\/loaves".* (\d+)$/gm);
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

/** Waits in both processes for one saga, which only one of them decides. @returns the outcomes */
async function bake(loafId: string): Promise<unknown[]> {
  const token = await (await openDatabaseIssuer(processes[0]!.database.url)).issue({ operator: 'olga' });
  const own = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const headers = { ...own, 'idempotency-key': loafId, prefer: 'wait=30' };
  const request = { method: 'POST', path: '/loaves', headers, body: Buffer.from(JSON.stringify({ loafId })) };
  const answers = await Promise.all(processes.map(({ handler }) => handler(request)));
  return answers.map(({ body }) => JSON.parse(String(body)).outcome);
}

async function expectToBeTold(loafId: string): Promise<void> {
  await untilAcquainted(loafId);
  const told = new Set<number>();
  wakeups().forEach((each, at) => each.listen(outcomeChannel('oven', `baking-${loafId}`), () => told.add(at)));
  const before = await countRequests();
  expect(await bake(loafId)).toEqual(['confirmed', 'confirmed']);
  expect(told.size).toBe(2);
  // Each process needs two requests. Polls would be about twenty.
  expect((await countRequests()) - before).toBeGreaterThanOrEqual(4);
  expect((await countRequests()) - before).toBeLessThan(12);
}

test('an outcome is told to the waiters of both processes, also after their listening connections were cut', async () => {
  await expectToBeTold('rye');
  const waiting = bake('spelt');
  await waitUntil('both processes wait', async () => (await countRequests()) >= 6);
  const cut = await sql(
    bed.url,
    `select pg_terminate_backend(pid) from pg_stat_activity
    where datname = current_database() and application_name like 'tradewind %:%'`,
  );
  expect(cut).toHaveLength(2);
  expect(await waiting).toEqual(['confirmed', 'confirmed']);
  await expectToBeTold('wheat');
  expect(await bed.checkLedger(bakery)).toMatchObject({ holds: true, inFlight: 0 });
});
