import { spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import path from 'node:path';
import { stopOrphan } from '@tradewind/embedded/postgres/pid-file.ts';
import { waitUntil } from '../wait-until.ts';
import type { InstallFolder } from './install-folder.ts';

/** A system in a project that has Tradewind installed, run by the installed command. */
export class InstalledSystem {
  readonly #project: InstallFolder;
  readonly #file: string;
  readonly #command: string;
  readonly #data: string;
  #process: ChildProcess | undefined;
  #gateway = '';
  #token = '';
  /** What the command has written to standard error since its start. */
  said = '';

  constructor(project: InstallFolder, file: string) {
    this.#project = project;
    this.#file = file;
    this.#command = path.join(project.folder, 'node_modules/.bin/tradewind');
    this.#data = path.join(project.folder, `data-of-${path.parse(file).name}`);
  }

  get isStarted(): boolean {
    return this.#process !== undefined;
  }

  /** The options with which a client calls the system as an operator. */
  get access(): { url: string; token: string } {
    return { url: this.#gateway, token: this.#token };
  }

  get exitCode(): number | null | undefined {
    return this.#process?.exitCode;
  }

  async start(...flags: string[]): Promise<void> {
    const args = ['start', this.#file, '--port', '0', '--data', this.#data, '--json', ...flags];
    const child = spawn(this.#command, args, { cwd: this.#project.folder, env: this.#project.env });
    this.#process = child;
    this.said = '';
    let out = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (out += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (this.said += text));
    await waitUntil(`${this.#file} is ready`, () => {
      if (child.exitCode !== null) throw new Error(`tradewind start ended with ${child.exitCode}: ${this.said}`);
      return out.endsWith('}\n');
    });
    this.#gateway = (JSON.parse(out) as { gateway: string }).gateway;
    this.#token ||= this.tradewind('token', '--role', 'operator').trim();
  }

  /** Kills the command's process, and leaves its PostgreSQL running, as `kill -9` does. */
  async kill(): Promise<void> {
    const child = this.#process;
    this.#process = undefined;
    if (child?.kill('SIGKILL')) await once(child, 'exit');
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
