import { readFileSync } from 'node:fs';
import type { Launched } from '@tradewind/host/launch.ts';
import type { UsersProject } from '../harness/users-project.ts';

/** Linux counts CPU time in hundredths of a second. */
const TICK_MS = 10;

/** One `tradewind serve` on a port, seen from outside as by a host. */
export class ServingProcess {
  readonly port: number;
  /** What the process and its predecessors on this port have logged. */
  logged = '';
  readonly #project: UsersProject;
  #launched: Launched | undefined;

  constructor(project: UsersProject, port: number) {
    this.#project = project;
    this.port = port;
  }

  get cpuMs(): number {
    const [user, system] =
      readFileSync(`/proc/${this.#launched?.child.pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11) ?? [];
    return (Number(user) + Number(system)) * TICK_MS;
  }

  get residentBytes(): number {
    return (
      1_024 * Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${this.#launched?.child.pid}/status`, 'utf8'))?.[1])
    );
  }

  async start(): Promise<void> {
    this.#launched = this.#project.start('serve', '--port', String(this.port));
    this.#launched.child.stderr?.on('data', (text: string) => (this.logged += text));
    await this.#launched.waitUntil(`the process on ${this.port} is ready`, () => this.isReady());
  }

  async isReady(): Promise<boolean> {
    const answer = await fetch(`http://127.0.0.1:${this.port}/health/ready`).catch(() => undefined);
    await answer?.body?.cancel();
    return answer?.ok === true;
  }

  /** @returns the exit code */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    return (await this.#launched?.stop(signal)) ?? null;
  }
}
