import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { waitUntil } from '../../test/wait-until.ts';
import type { UsersProject } from '../harness/users-project.ts';

/** Linux counts CPU time in hundredths of a second. */
const TICK_MS = 10;

/** One `tradewind serve` on a port, seen from outside as by a host. */
export class ServingProcess {
  readonly port: number;
  /** What the process and its predecessors on this port have logged. */
  logged = '';
  readonly #project: UsersProject;
  #child: ChildProcess | undefined;

  constructor(project: UsersProject, port: number) {
    this.#project = project;
    this.port = port;
  }

  get cpuMs(): number {
    const [user, system] =
      readFileSync(`/proc/${this.#child?.pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11) ?? [];
    return (Number(user) + Number(system)) * TICK_MS;
  }

  get residentBytes(): number {
    return 1_024 * Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${this.#child?.pid}/status`, 'utf8'))?.[1]);
  }

  async start(): Promise<void> {
    const child = (this.#child = this.#project.start('serve', '--port', String(this.port)));
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.logged += text));
    await waitUntil(`the process on ${this.port} is ready`, () => {
      if (child.exitCode !== null) throw new Error(`tradewind serve has ended: ${this.logged}`);
      return this.isReady();
    });
  }

  async isReady(): Promise<boolean> {
    const answer = await fetch(`http://127.0.0.1:${this.port}/health/ready`).catch(() => undefined);
    await answer?.body?.cancel();
    return answer?.ok === true;
  }

  /** @returns the exit code */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    if (this.#child?.kill(signal)) await once(this.#child, 'exit');
    return this.#child?.exitCode ?? null;
  }
}
