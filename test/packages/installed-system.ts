import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { stopOrphan } from '@tradewind/start/postgres/pid-file.ts';
import { Launched } from '@tradewind/host/launch.ts';
import type { InstallFolder } from './install-folder.ts';

/** A system in a project that has Tradewind installed, run by the installed command. */
export class InstalledSystem {
  readonly #project: InstallFolder;
  readonly #file: string;
  readonly #command: string;
  readonly #data: string;
  #process: Launched | undefined;
  #isStarted = false;
  #gateway = '';
  #token = '';

  constructor(project: InstallFolder, file: string) {
    this.#project = project;
    this.#file = file;
    this.#command = path.join(project.folder, 'node_modules/.bin/tradewind');
    this.#data = path.join(project.folder, `data-of-${path.parse(file).name}`);
  }

  get isStarted(): boolean {
    return this.#isStarted;
  }

  /** The options with which a client calls the system as an operator. */
  get access(): { url: string; token: string } {
    return { url: this.#gateway, token: this.#token };
  }

  /** What the command has written to standard error since its start. */
  get said(): string {
    return this.#process?.err ?? '';
  }

  get exitCode(): number | null | undefined {
    return this.#process?.child.exitCode;
  }

  async start(...flags: string[]): Promise<void> {
    const args = ['start', this.#file, '--port', '0', '--data', this.#data, '--json', ...flags];
    const started = new Launched(this.#command, args, { cwd: this.#project.folder, env: this.#project.env });
    [this.#process, this.#isStarted] = [started, true];
    await started.waitUntil(`${this.#file} is ready`, () => started.out.endsWith('}\n'));
    this.#gateway = (JSON.parse(started.out) as { gateway: string }).gateway;
    this.#token ||= this.tradewind('token', '--role', 'operator').trim();
  }

  /** Kills the command's process, and leaves its PostgreSQL running, as `kill -9` does. */
  async kill(): Promise<void> {
    this.#isStarted = false;
    await this.#process?.stop('SIGKILL');
  }

  /** Stops all that runs, whatever state a failed test left. */
  async close(): Promise<void> {
    await this.kill();
    await stopOrphan(path.join(this.#data, 'postgres'), () => undefined);
  }

  tradewind(...args: string[]): string {
    return this.#project.run(this.#command, ...args, '--data', this.#data);
  }

  /** Sends a `GET`, or with a body a `POST`, as an operator. */
  async call(target: string, body?: object): Promise<{ status: number; body: unknown }> {
    const response = await fetch(this.#gateway + target, {
      headers: {
        authorization: `Bearer ${this.#token}`,
        ...(body && { 'content-type': 'application/json', 'idempotency-key': randomUUID() }),
      },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    return { status: response.status, body: await response.json() };
  }
}
