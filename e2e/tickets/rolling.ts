import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { composeDown } from '@tradewind/compose/servers/docker.ts';
import { findFreePorts } from '@tradewind/host/ports.ts';
import { startPostgres } from '@tradewind/start/postgres/server.ts';
import { sql } from '../../test/system-on-postgres.ts';
import { UsersProject } from '../harness/users-project.ts';
import { Deployment } from '../hotel/deployment.ts';
import { ServingProcess } from '../serve/process.ts';

/** How long both releases serve beside each other. */
const OVERLAP_MS = 4_000;

/** A running system whose processes can be replaced by those of the project's present files. */
export interface Rolling {
  project: UsersProject;
  /** Returns the origin for the next request. */
  origin: () => string;
  /** Returns what all processes have logged, if that is not in the data folder. */
  logged?(): string;
  roll(): Promise<void>;
  /** Kills one of the two processes that run a service, and waits until it is back. */
  kill(service: string, replica: number): Promise<void>;
  /** Returns a dump of all data, as text. */
  dump(): Promise<string>;
  stop(): Promise<void>;
}

/** Runs two processes of `serve`. A rollout starts a process before it stops one, as Kubernetes does. */
export async function rollOnServe(
  tickets: string,
  at: { folder: string; databasePort: number },
): Promise<Rolling & { serving: readonly ServingProcess[] }> {
  const settings = { listen_addresses: '127.0.0.1' };
  const postgres = await startPostgres({
    folder: path.join(at.folder, 'postgres'),
    port: at.databasePort,
    settings,
    say: console.log,
  });
  // As on a managed server, the role owns its database, and is no superuser.
  for (const statement of ['create role tickets login', 'create database tickets owner tickets'])
    await sql(postgres.url('postgres'), statement);
  const env = {
    DATABASE_URL: `postgres://tickets@127.0.0.1:${postgres.port}/tickets`,
    PERSONAL_KEYS_URL: pathToFileURL(path.join(at.folder, 'personal-keys')).href,
    HOST: '127.0.0.1',
    TOPOLOGY: 'database',
    ADMIN_PORT: '0',
    DRAIN_MS: '200',
  };
  const [all, serving]: [ServingProcess[], ServingProcess[]] = [[], []];
  const add = async () => {
    const started = new ServingProcess(new UsersProject(tickets, env), (await findFreePorts(1))[0] ?? 0);
    all.push(started);
    await started.start();
    serving.push(started);
  };
  await add().then(add);
  let turn = 0;
  const origin = () => `http://127.0.0.1:${serving[(turn += 1) % serving.length]?.port}`;
  return {
    get project() {
      return new UsersProject(tickets, { ...env, GATEWAY_URL: origin() });
    },
    origin,
    serving,
    logged: () => all.map(({ logged }) => logged).join('\n'),
    async roll() {
      for (let left = serving.length; left > 0; left -= 1) {
        await add();
        await sleep(OVERLAP_MS);
        await serving.shift()?.stop();
      }
    },
    async kill(_, replica) {
      await serving[replica]?.stop('SIGKILL');
      await serving[replica]?.start();
    },
    dump: () =>
      new UsersProject(tickets, { PGOPTIONS: '-c tradewind.all_tenants=on' }).run(
        'pg_dump',
        '--enable-row-security',
        env.DATABASE_URL,
      ),
    stop: () => Promise.all(all.map((each) => each.stop())).then(() => postgres.stop()),
  };
}

const DUMP_ALL = 'PGUSER=postgres PGPASSWORD="$(cat "$POSTGRES_PASSWORD_FILE")" pg_dumpall';

/** Runs two processes of each service on compose. A rollout restarts one of each service, and then the other. */
export async function rollOnCompose(
  project: UsersProject,
  servers: Parameters<typeof composeDown>[0],
  port: number,
): Promise<Rolling> {
  const deployment = new Deployment(project);
  const stop = () => deployment.stop().then(() => composeDown(servers, { volumes: true }));
  const processes = await deployment.waitUntilUp().catch((error: unknown) => stop().then(() => Promise.reject(error)));
  const services = processes.filter(({ name }) => !/^gateway|-\d$/.test(name)).map(({ name }) => name);
  return {
    project,
    origin: () => `http://127.0.0.1:${port}`,
    async roll() {
      const pids = services.map((name) => deployment.findChildren(name));
      for (const replica of [0, 1]) {
        for (const pid of pids.flatMap((each) => each[replica] ?? [])) process.kill(pid, 'SIGTERM');
        const isLeft = (name: string, at: number) => deployment.findChildren(name).includes(pids[at]?.[replica] ?? 0);
        while (services.some(isLeft)) await sleep(100);
        for (const each of processes) await each.waitUntilReady(120_000);
        await sleep(OVERLAP_MS);
      }
    },
    async kill(service, replica) {
      process.kill(deployment.findChildren(service)[replica]!, 'SIGKILL');
      await sleep(500);
      for (const each of processes) await each.waitUntilReady(120_000);
    },
    dump: () => project.run('docker', 'exec', `${servers.name}-postgres-1`, 'sh', '-c', DUMP_ALL),
    stop,
  };
}
