import { readFileSync } from 'node:fs';
import type { Launched } from '@tradewind/run/os/launch.ts';
import { isReady } from './client.ts';

/** Linux counts CPU time in hundredths of a second. */
const TICK_MS = 10;

/** A process that serves on a port, seen from outside as by a host. It can be started again on that port. */
export class ServingProcess {
  readonly port: number;
  readonly origin: string;
  /** Whether the process has become ready, and was not told to stop since. */
  isServing = false;
  readonly #launch: () => Launched;
  #launched: Launched | undefined;

  constructor(port: number, launch: () => Launched) {
    this.port = port;
    this.origin = `http://127.0.0.1:${port}`;
    this.#launch = launch;
  }

  get pid(): number {
    return this.#launched?.child.pid ?? NaN;
  }

  get cpuMs(): number {
    const [user, system] = readFileSync(`/proc/${this.pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11) ?? [];
    return (Number(user) + Number(system)) * TICK_MS;
  }

  get residentBytes(): number {
    return 1_024 * Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${this.pid}/status`, 'utf8'))?.[1]);
  }

  async start(): Promise<void> {
    this.#launched = this.#launch();
    this.isServing = await this.#launched.waitUntil(`the process on ${this.port} is ready`, () => isReady(this.origin));
  }

  /** @returns the exit code */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.isServing = false;
    return (await this.#launched?.stop(signal)) ?? null;
  }
}
