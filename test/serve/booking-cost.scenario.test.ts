import path from 'node:path';
import { expect, test } from '@jest/globals';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { platformScenario } from '@tradewind/simulation/run-simulation.ts';
import { toSimulated } from '@tradewind/simulation/simulated-system.ts';
import { workload } from 'tradewind';
import { withBed } from '../bed/bed.ts';
import { launch } from '../bed/launch.ts';
import { startDatabaseServer } from '../bed/postgres.ts';
import { Project } from '../bed/project.ts';
import { ROOT, today } from '../bed/versions.ts';
import { sql } from '../harness/database.ts';
import { waitUntil } from '../harness/wait-until.ts';

// These tests hold what one booking of the hotel costs, in counts that do not depend on the machine. Raise one only on purpose.

const HOTEL = path.join(ROOT, 'examples/hotel');
const BOOKINGS = 60;
const stay = (id: string) => ({ bookingId: id, roomId: id, card: 'visa' });

/** Polls, heartbeats and the view's batches go by the clock, so only the statements on the stores' own data count. */
const COSTS = `
  select coalesce(sum(calls), 0)::float8 as statements, coalesce(sum(wal_bytes), 0)::float8 as wal from pg_stat_statements
  where query ~ 'append|snapshots|answers|inbox|tombstones|from levels where name = any' and query !~ 'pg_stat'`;
const ROWS = `
  select relname as name, sum(n_tup_ins + n_tup_upd + n_tup_del)::float8 as rows from pg_stat_user_tables
  where schemaname ~ '_(rooms|bookings|tasks)$' and relname not in ('relay_leases', 'sessions') group by 1`;
const CONNECTED = `select from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()`;

test('a booking under `serve` keeps to its statements, rows and bytes of WAL', () =>
  withBed('cost', async (bed) => {
    const settings = { shared_preload_libraries: 'pg_stat_statements', full_page_writes: 'off' };
    const postgres = await startDatabaseServer(bed, { settings });
    await postgres.createDatabases(['hotel']);
    const databaseUrl = postgres.url('hotel');
    await sql(databaseUrl, 'create extension pg_stat_statements');
    const system = await launch(new Project(bed, HOTEL, { checkout: today }), 'serve', { databaseUrl });
    const client = await system.connect();
    const costs: { statements: number; wal: number }[] = [];
    for (let n = 0; n < BOOKINGS; n += 1) {
      await client.send('/rooms', { roomId: `r${n}` });
      await sql(databaseUrl, 'select pg_stat_statements_reset()');
      const { body } = await client.send('/bookings', stay(`r${n}`), { headers: { prefer: 'wait=30' } });
      expect(body).toMatchObject({ outcome: 'confirmed' });
      costs.push(...(await sql<(typeof costs)[number]>(databaseUrl, COSTS)));
    }
    const median = (of: 'statements' | 'wal') => costs.map((each) => each[of]).sort((a, b) => a - b)[BOOKINGS / 2];

    // A connection reports its rows when it ends. Each room has added an event and an answer.
    await system.processes[0]!.stop('SIGTERM');
    await waitUntil('the connections have ended', async () => (await sql(databaseUrl, CONNECTED)).length === 0);
    const written = (await sql(databaseUrl, ROWS)).map(({ name, rows }) => [name, Math.floor(Number(rows) / BOOKINGS)]);
    const rows = Object.fromEntries(written.filter(([, count]) => count));
    expect(rows).toEqual({ events: 1 + 8, answers: 1 + 1, levels: 3, messages: 2, timers: 2 });
    expect(median('statements')).toBe(2);
    expect(median('wal')).toBeLessThan(9_700);
  }));

test.each([
  ['on one database', true, { 'store:bookings.append': 2, 'store:rooms.append': 1 }],
  ['as services', undefined, { 'store:bookings.append': 3, 'store:rooms.append': 1, 'tasks.publish': 1 }],
] as const)('a simulated booking %s keeps to its calls of ports', async (_, oneDatabase, expected) => {
  const booking = workload({
    visits: {
      async guest({ post, sleep }) {
        // The first booking shows that the worker is quick.
        for (const id of ['first', 'counted']) {
          await post('/rooms', { roomId: id });
          await post('/bookings', stay(id));
          await sleep(2_000);
        }
      },
    },
  });
  const scenario = platformScenario(toSimulated(await loadSystem(path.join(HOTEL, 'system.ts')), booking));
  const drawn = scenario.createPlan(1);
  const calm = { faults: [], steps: drawn.steps.slice(0, 1), replicas: { rooms: 1, bookings: 1, gateway: 1 } };
  const { breaches, lines = [] } = await scenario.run({ ...drawn, ...calm, oneDatabase }, { traced: true });
  const calls = lines
    .slice(lines.findLastIndex((line) => line.includes('asks POST /bookings')))
    .flatMap((line) => / (store:\w+\.\w+|tasks\.publish) .*counted/.exec(line)?.[1] ?? []);
  const counts = [...Map.groupBy(calls, String)].map(([call, { length }]) => [call, length]);
  expect({ breaches, ...Object.fromEntries(counts) }).toEqual({ breaches: [], ...expected });
});
