import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '../../test/bed/client.ts';
import { launch } from '../../test/bed/launch.ts';
import { createOwnedDatabase, startDatabaseServer } from '../../test/bed/postgres.ts';
import type { Project } from '../../test/bed/project.ts';
import type { RunningSystem } from '../../test/bed/running-system.ts';
import { connectTo, sql } from '../../test/harness/database.ts';
import type { Sample } from './counts.ts';
import { DatabaseMeter, METERED_SETTINGS, WAL } from './meter/database.ts';
import { ProcessMeter } from './meter/processes.ts';
import type { Setup } from './table.ts';

/** After a start, or a restart of its database, a service compares its store with the log each second for half a minute. */
const SETTLES_WITHIN_MS = 32_000;

/** A running system whose work is counted. */
export interface Site {
  setup: Setup;
  client: Client;
  /** Resolves once the work that follows a start is over. */
  settled: Promise<void>;
  /** Returns the work since the previous sample. @param services leaves out the processes and databases of the others */
  sample(services?: string[]): Promise<Sample>;
  /** Does the work of autovacuum, so that no load pays for the dead rows of another. */
  vacuum(): Promise<void>;
  /** Opens a snapshot in each database, as a dump does. @returns the function that ends them */
  holdSnapshots(): Promise<() => Promise<void>>;
}

interface Started {
  system: RunningSystem;
  processes: { name: string; pid: number }[];
  /** Returns the URL with which the superuser reaches a database. */
  urlOf: (database: string) => string;
}

/** Starts a project's system as one process, or as one for each service. It is stopped with the project's bed. */
export async function openSite(installed: Project, setup: Setup): Promise<Site> {
  const probes = new ProcessMeter(path.join(installed.bed.folder, 'probes'));
  const project = installed.with({
    NODE_OPTIONS: probes.nodeOptions,
    ...(setup === 'services, 48 partitions' && { KAFKA_PARTITIONS: '48' }),
  });
  const { system, processes, urlOf } = await (setup === 'serve' ? startServing : startServices)(project);
  const connection = await connectTo(urlOf('postgres'));
  project.bed.defer(() => connection.end());
  const database = new DatabaseMeter(connection);
  await database.start();
  return {
    setup,
    settled: sleep(SETTLES_WITHIN_MS),
    client: await system.connect(),
    async sample(services) {
      const sample: Sample = new Map();
      await Promise.all([database.addTo(sample), ...processes.map((each) => probes.addTo(sample, each))]);
      if (!services || setup === 'serve') return sample;
      const wanted = new Set([...services, 'gateway', WAL]);
      return new Map([...sample].filter(([origin]) => wanted.has(origin.replace(/:.*/, ''))));
    },
    async vacuum() {
      const { rows } = await connection.query<{ name: string }>(DATABASES);
      await Promise.all(rows.map(({ name }) => vacuum(urlOf(name))));
    },
    async holdSnapshots() {
      const { rows } = await connection.query<{ name: string }>(DATABASES);
      const dumps = await Promise.all(rows.map(({ name }) => connectTo(urlOf(name))));
      const end = async () => void (await Promise.all(dumps.splice(0).map((dump) => dump.end())));
      project.bed.defer(end);
      await Promise.all(dumps.map((dump) => dump.query(OPEN_SNAPSHOT)));
      return end;
    },
  };
}

const OPEN_SNAPSHOT = 'begin isolation level repeatable read read only; select count(*) from pg_class';
const DATABASES = `select datname as name from pg_database where not datistemplate and datname <> 'postgres'`;
/** Like autovacuum, the budget leaves a table alone that has never had a row. */
const USED_TABLES = `
  select string_agg(relid::regclass::text, ', ') as names from pg_stat_user_tables where pg_relation_size(relid) > 0`;

async function vacuum(url: string): Promise<void> {
  const [tables] = await sql<{ names: string | null }>(url, USED_TABLES);
  if (tables?.names) await sql(url, `vacuum (analyze, index_cleanup on, truncate off) ${tables.names}`);
}

async function startServing(project: Project): Promise<Started> {
  const postgres = await startDatabaseServer(project.bed, { settings: METERED_SETTINGS });
  const system = await launch(project, 'serve', { databaseUrl: await createOwnedDatabase(postgres) });
  return { system, processes: system.processes.map(({ pid }) => ({ name: 'serve', pid })), urlOf: postgres.url };
}

async function startServices(project: Project): Promise<Started> {
  const system = await launch(project, 'compose');
  await system.restartPostgres(METERED_SETTINGS);
  const processes = system.services.map(({ name, pid = NaN }) => ({ name, pid }));
  return { system, processes, urlOf: (database) => system.superuserUrl(database) };
}
