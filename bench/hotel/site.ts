import { startPostgres } from '@tradewind/start/postgres/server.ts';
import type { Launched } from '@tradewind/host/launch.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { serveMeasuredProgram } from '../embedded/measured-program.ts';
import { startDelayingProxy } from './far-database.ts';

const PROCESSES = 2;

/** One side's hotel. */
export interface Hotel {
  /** Starts one of the processes, which listens on `PORT` and answers `/health/ready`. */
  launch(env: { DATABASE_URL: string; PORT: string }): Launched;
  /** The ids of further processes that work for this side. */
  servers?: number[];
  token?(url: string): Promise<string>;
  /** Checks the books. @returns what is inconsistent */
  check(url: string): Promise<string[]>;
}

/**
 * Runs a hotel as two processes on one PostgreSQL, until the benchmark stops it. The data folder is this program's
 * argument. With `DATABASE=far`, the database is behind a proxy. The proxy runs in this process, which is not measured.
 */
export async function runSite(hotel: Hotel): Promise<void> {
  const postgres = await startPostgres({
    folder: `${process.argv[2]}/postgres`,
    settings: { shared_preload_libraries: 'pg_stat_statements' },
    say: () => undefined,
  });
  await postgres.createDatabases(['hotel']);
  const direct = postgres.url('hotel');
  const proxy = process.env.DATABASE === 'far' ? await startDelayingProxy(direct) : undefined;
  const databaseUrl = proxy?.url ?? direct;
  const processes: Launched[] = [];
  const origins: string[] = [];
  process.on('exit', () => processes.forEach(({ child }) => child.kill('SIGKILL')));
  while (processes.length < PROCESSES) {
    const [port] = await findFreePorts(1);
    const origin = `http://127.0.0.1:${port}`;
    const launched = hotel.launch({ DATABASE_URL: databaseUrl, PORT: String(port) });
    processes.push(launched);
    origins.push(origin);
    launched.child.stderr?.pipe(process.stderr);
    await launched.waitUntil('the hotel is ready', () => isReady(origin));
  }
  const pids = [postgres.pid, ...processes.map(({ child }) => child.pid ?? 0), ...(hotel.servers ?? [])];
  await serveMeasuredProgram(
    { origin: origins[0] ?? '', token: (await hotel.token?.(direct)) ?? 'none', site: { origins, pids, databaseUrl } },
    {
      check: () => hotel.check(direct),
      async stop() {
        await Promise.all(processes.map((each) => each.stop('SIGTERM')));
        proxy?.close();
        await postgres.stop();
      },
    },
  );
}

async function isReady(origin: string): Promise<boolean> {
  return (await fetch(`${origin}/health/ready`).catch(() => undefined))?.ok === true;
}
