import { withBed } from '../../test/bed/bed.ts';
import { launch } from '../../test/bed/launch.ts';
import { startDatabaseServer } from '../../test/bed/postgres.ts';
import { Project } from '../../test/bed/project.ts';
import { serveMeasuredProgram } from '../embedded/measured-program.ts';

/** One side's hotel. */
interface Hotel {
  /** A peer's program, which listens on `PORT` and answers `/health/ready`. Default: `tradewind serve`. */
  command?: [string, ...string[]];
  env?: Record<string, string>;
  /** The ids of further processes that work for this side. */
  servers?: number[];
  /** Checks the books. @returns what is inconsistent */
  check(url: string, project: Project): Promise<string[]>;
}

/**
 * Runs a hotel as two processes on one PostgreSQL, until the benchmark stops it. The data folder is this program's
 * argument.
 */
export function runSite({ command, env, servers = [], check }: Hotel): Promise<void> {
  return withBed('site', async (bed) => {
    const settings = { shared_preload_libraries: 'pg_stat_statements' };
    const postgres = await startDatabaseServer(bed, { folder: `${process.argv[2]}/postgres`, settings });
    await postgres.createDatabases(['hotel']);
    const databaseUrl = postgres.url('hotel');
    const project = new Project(bed, process.env.PROJECT ?? '.', { env });
    // The second process starts after the first, since the peers create their tables without a lock.
    const system = await launch(project, 'serve', { command, databaseUrl });
    await system.add();
    const origins = system.processes.map(({ origin }) => origin);
    const pids = [postgres.pid, ...system.processes.map(({ pid }) => pid), ...servers];
    const token = command ? 'none' : await project.tradewind('token', '--role', 'operator');
    await serveMeasuredProgram(
      { origin: system.origin(), token, site: { origins, pids } },
      { check: () => check(databaseUrl, project), stop: () => bed.close() },
    );
  });
}
