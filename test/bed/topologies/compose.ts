import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ServiceProcess } from '@tradewind/run/compose/fleet/service-process.ts';
import { findContainers, type ComposeContainer } from '@tradewind/run/compose/servers/containers.ts';
import {
  composeDown,
  docker,
  portVariables,
  type ComposeProject,
  type ServerPorts,
} from '@tradewind/run/compose/servers/docker.ts';
import { findFreeServerPorts } from '../../brokers/free-ports.ts';
import type { Launched } from '@tradewind/run/os/launch.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { isProcessAlive } from '@tradewind/run/os/process-alive.ts';
import { requireDatabaseUrl } from '@tradewind/run/running-system/brokers.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { configure, sql } from '../../harness/database.ts';
import { poll, waitUntil } from '../../harness/wait-until.ts';
import { isReady } from '../client.ts';
import type { Project } from '../project.ts';
import { OVERLAP_MS, RunningSystem } from '../running-system.ts';

const UP_WITHIN_MS = 600_000;
/** Matches the line that the command prints for each process: its name and its origin. */
const PROCESS_LINE = /^ {2}(\S+) +(http:\S+) +metrics /gm;
const DUMP_ALL = 'PGUSER=postgres PGPASSWORD="$(cat "$POSTGRES_PASSWORD_FILE")" pg_dumpall';

/** The process of a service, which is started again when it ends. */
export type SupervisedProcess = Pick<ServiceProcess, 'name' | 'pid' | 'restarts' | 'kill' | 'restart'> & {
  waitUntilReady(withinMs: number): Promise<unknown>;
};

/** Gives a project's commands ports and containers of their own. The containers are removed with the bed. */
export async function reserveCompose({ bed, env, folder }: Project): Promise<ComposeProject> {
  // e2e/harness/containers.js knows the containers of an interrupted Jest by this prefix.
  const name = `tradewind-e2e-${process.pid}-${path.basename(folder)}`;
  const [data, ports, [port]] = [path.join(folder, '.tradewind'), await findFreeServerPorts(), await findFreePorts(1)];
  Object.assign(env, { PROJECT: name, DATA: data, PORT: String(port) });
  for (const [server, variable] of Object.entries(portVariables))
    env[variable] = String(ports[server as keyof ServerPorts]);
  bed.defer(() => composeDown({ name }, { volumes: true }));
  return { name, ports, folder: path.join(data, 'compose') };
}

/** A system under `tradewind deploy --topology compose`: processes of each service, on servers in containers. */
export class ComposeSystem extends RunningSystem {
  launched!: Launched;
  containers: ComposeContainer[] = [];
  /** The processes of the services and of the gateway. */
  services: SupervisedProcess[] = [];

  async start(): Promise<void> {
    const { args = [], processes = 1 } = this.options;
    const servers = await reserveCompose(this.project);
    Object.assign(this.project.env, { TOPOLOGY: 'compose' }, processes > 1 && { REPLICAS: String(processes) });
    const launched = (this.launched = this.keepOutput(this.project.start('deploy', '--topology', 'compose', ...args)));
    await launched.waitUntil('the deployment is up', () => launched.err.includes('passwords.json'), UP_WITHIN_MS);
    this.services = [...launched.err.matchAll(PROCESS_LINE)].map(([, name, origin]) => this.#toProcess(name!, origin!));
    this.containers = await findContainers(servers);
  }

  origin(): string {
    return `http://127.0.0.1:${this.project.env.PORT}`;
  }

  databaseUrl(name: string): string {
    return requireDatabaseUrl(readAnnouncement(this.project.env.DATA!)!.databases, name);
  }

  /** Returns the URL with which PostgreSQL's superuser reaches a database. */
  superuserUrl(database = 'postgres'): string {
    const { DATA = '', POSTGRES_PORT } = this.project.env;
    const url = new URL(`postgres://postgres@127.0.0.1:${POSTGRES_PORT}/${database}?sslmode=verify-full`);
    url.password = this.project.read(path.join(DATA, 'compose/postgres-password')).trim();
    url.searchParams.set('sslrootcert', path.join(DATA, 'compose/ca.pem'));
    return url.href;
  }

  /** Starts PostgreSQL again with further settings, and waits until the services are ready. */
  async restartPostgres(settings: Record<string, string>): Promise<void> {
    for (const [name, value] of Object.entries(settings)) await configure(this.superuserUrl(), name, value);
    await docker('restart', this.containers.find(({ name }) => name === 'postgres')!.id);
    await poll('PostgreSQL answers', () => sql(this.superuserUrl(), 'select').catch(() => undefined));
    await this.#untilReady();
  }

  async kill(service: string, replica = 0): Promise<void> {
    const pid = this.pidsOf(service)[replica];
    if (pid === undefined) throw new Error(`No process ${replica + 1} runs ${service}.`);
    await this.#end([pid], 'SIGKILL');
    await this.#untilReady();
  }

  /** Restarts one process of each service, and then the next. */
  async roll(): Promise<void> {
    const pids = this.services.filter(({ name }) => name !== 'gateway').map(({ name }) => this.pidsOf(name));
    for (let replica = 0; replica < (this.options.processes ?? 1); replica += 1) {
      const oneOfEach = pids.flatMap((each) => each[replica] ?? []);
      await this.#end(oneOfEach, 'SIGTERM');
      await this.#untilReady();
      await sleep(OVERLAP_MS);
    }
  }

  /** Returns a dump of all data, as text. */
  dump(): Promise<string> {
    return this.project.run('docker', 'exec', `${this.project.env.PROJECT}-postgres-1`, 'sh', '-c', DUMP_ALL);
  }

  /** Finds the command's child processes that run a service. Their ids change with each restart. */
  pidsOf(service: string): number[] {
    const child = new RegExp(`^ *(\\d+) +${this.launched.child.pid} .*/main\\.[jt]s ${service} `, 'gm');
    const listed = execFileSync('ps', ['-Awwo', 'pid=,ppid=,args='], { encoding: 'utf8' });
    return [...listed.matchAll(child)].map(([, pid]) => Number(pid));
  }

  async #end(pids: number[], signal: NodeJS.Signals): Promise<void> {
    for (const pid of pids) process.kill(pid, signal);
    await waitUntil('the processes have ended', () => !pids.some((pid) => isProcessAlive(pid)));
  }

  async #untilReady(): Promise<void> {
    for (const each of this.services) await each.waitUntilReady(120_000);
  }

  #toProcess(name: string, origin: string): SupervisedProcess {
    const { launched } = this;
    const findFirst = () => this.pidsOf(name).slice(0, 1);
    return {
      name,
      get pid() {
        return findFirst()[0];
      },
      get restarts() {
        return launched.err.split(`\n${name} ended (`).length - 1;
      },
      kill: (signal = 'SIGKILL') => findFirst().some((pid) => process.kill(pid, signal)),
      restart: () => this.#end(findFirst(), 'SIGTERM'),
      waitUntilReady: (withinMs) => waitUntil(`${name} is ready`, () => isReady(origin), { withinMs }),
    };
  }
}
