import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { createOwnedDatabase, startDatabaseServer } from '../postgres.ts';
import { OVERLAP_MS, RunningSystem, type LaunchOptions } from '../running-system.ts';
import { ServingProcess } from '../serving-process.ts';

interface ServeOptions extends LaunchOptions {
  /** The database to run on. Default: one on a new PostgreSQL. */
  databaseUrl?: string;
}

/** A system as processes of `tradewind serve` on one database. Requests go to those that serve, in turn. */
export class ServedSystem extends RunningSystem<ServeOptions> {
  readonly processes: ServingProcess[] = [];
  #turn = 0;

  async start(): Promise<void> {
    const { bed, env, folder } = this.project;
    const own = path.join(bed.folder, path.basename(folder));
    const startOwn = async () => createOwnedDatabase(await startDatabaseServer(bed, { folder: `${own}-postgres` }));
    env.DATABASE_URL = this.options.databaseUrl ?? (await startOwn());
    Object.assign(env, { TOPOLOGY: 'database', HOST: '127.0.0.1', DRAIN_MS: env.DRAIN_MS ?? '0' });
    if (!env.PERSONAL_KEYS_IN_DATABASE) env.PERSONAL_KEYS_URL = pathToFileURL(`${own}-keys`).href;
    await Promise.all(Array.from({ length: this.options.processes ?? 1 }, () => this.add()));
  }

  /** Starts a further process. @param project may have another version, and must have this system's variables */
  async add(project = this.project): Promise<ServingProcess> {
    const { command = [project.command, 'serve'], args = [] } = this.options;
    const [port = 0] = await findFreePorts(1);
    const shell = project.with({ PORT: String(port) });
    const added = new ServingProcess(port, () => this.keepOutput(shell.launch(...command, ...args)));
    await added.start();
    this.processes.push(added);
    this.project.env.GATEWAY_URL = added.origin;
    return added;
  }

  origin(): string {
    const serving = this.processes.filter(({ isServing }) => isServing);
    return (serving[(this.#turn += 1) % serving.length] ?? this.processes[0]!).origin;
  }

  databaseUrl(service: string): string {
    return inSchema(this.#directUrl, `tradewind_${service}`);
  }

  async kill(_service: string, replica = 0): Promise<void> {
    await this.processes[replica]!.stop('SIGKILL');
    await this.processes[replica]!.start();
  }

  /** Starts each new process before it stops an old one, as Kubernetes does. @param project as for `add` */
  async roll(project = this.project): Promise<void> {
    for (let left = this.processes.length; left > 0; left -= 1) {
      await this.add(project);
      await sleep(OVERLAP_MS);
      await this.processes.shift()?.stop();
    }
  }

  /** Returns a dump of all data, as text. This needs `pg_dump`. */
  dump(): Promise<string> {
    const shell = this.project.with({ PGOPTIONS: '-c tradewind.all_tenants=on' });
    return shell.run('pg_dump', '--enable-row-security', this.#directUrl);
  }

  get #directUrl(): string {
    return this.project.env.DATABASE_DIRECT_URL ?? this.project.env.DATABASE_URL!;
  }
}
