import { readFileSync } from 'node:fs';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { launch } from '../../test/bed/launch.ts';
import { startDatabaseServer } from '../../test/bed/postgres.ts';
import type { Project } from '../../test/bed/project.ts';
import { ServingProcess } from '../../test/bed/serving-process.ts';
import { findContainerPids } from '../../test/bed/shop.ts';
import { sql } from '../../test/harness/database.ts';
import { listBreaches } from '../embedded/measured-program.ts';
import { startRestate } from '../restate/server.ts';
import { buildPeer } from './peers/build.ts';
import { findMismatches } from './peers/hotel.ts';

/** A hotel whose two services are processes of their own. */
export interface ServiceSite {
  origins: string[];
  token: string;
  pids: number[];
  /** Reads counters that only grow, by what they count. */
  count(): Promise<Record<string, number>>;
  /** Checks the books. @returns what is inconsistent */
  check(): Promise<string[]>;
}

const COUNTS = `
  select json_build_object(
    'transactions', (select sum(xact_commit + xact_rollback) from pg_stat_database),
    'statements', sum(calls),
    'loads of streams', sum(calls) filter (where query like '%join snapshots%')) as counts
  from pg_stat_statements`;

export async function openOurs(
  installed: Project,
  processes: number,
  settings: Record<string, string> = {},
): Promise<ServiceSite> {
  const project = installed.with({ RATE_PER_SECOND: '100000', RATE_BURST: '100000' });
  const system = await launch(project, 'compose', { processes });
  await system.restartPostgres({ ...settings, shared_preload_libraries: 'pg_stat_statements' });
  await sql(system.superuserUrl(), 'create extension pg_stat_statements');
  const servers = Object.entries(await findContainerPids(system)).map(([name, pid]) => ({ name, pid }));
  const brokers = servers.filter(({ name }) => name !== 'postgres');
  return {
    origins: [system.origin()],
    token: await project.tradewind('token', '--role', 'operator'),
    pids: [system.launched.child.pid ?? 0, ...servers.map(({ pid }) => pid)],
    count: async () => ({
      ...(await sql<{ counts: object }>(system.superuserUrl(), COUNTS))[0]?.counts,
      ...Object.fromEntries(brokers.map(({ name, pid }) => [`packets to ${name}`, packetsTo(pid)])),
    }),
    check: async () => listBreaches(await project.checkLedger()),
  };
}

function packetsTo(pid: number): number {
  return Number(/eth0:\s*\d+\s+(\d+)/.exec(readFileSync(`/proc/${pid}/net/dev`, 'utf8'))?.[1]);
}

/** Each process of the bookings calls one process of the rooms, through the one Restate server. */
export async function openRestate(project: Project, processes: number): Promise<ServiceSite> {
  const { bed } = project;
  const RESTATE_FOLDER = `${bed.folder}/restate`;
  const restate = await startRestate(RESTATE_FOLDER);
  bed.defer(() => restate.stop());
  const postgres = await startDatabaseServer(bed, { folder: `${bed.folder}/postgres` });
  await postgres.createDatabases(['hotel']);
  const [DATABASE_URL, command] = [postgres.url('hotel'), buildPeer('restate')];
  const ports = await findFreePorts(2 * processes);
  const all = ports.map((port, at) => {
    const env = { RESTATE_FOLDER, DATABASE_URL, PORT: String(port), ROOMS_PORT: String(ports[at % processes]) };
    return new ServingProcess(port, () => project.with(env).launch(...command));
  });
  for (const each of all) await each.start();
  return {
    origins: all.slice(processes).map(({ origin }) => origin),
    token: 'none',
    pids: [restate, postgres, ...all].map(({ pid }) => pid),
    count: async () => ({}),
    check: () => findMismatches(DATABASE_URL),
  };
}
