import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, fstatSync, openSync, readSync, renameSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { backoffMs, deathsInARow } from './backoff.ts';
import { readHolder } from '@tradewind/service-runner/active-passive/holder.ts';
import type { ErrorInjection } from '@tradewind/service-runner/injected-errors.ts';
import type { ReplicaAction, ReplicaCondition } from '@tradewind/console/status.ts';

const STOP_WITHIN_MS = 30_000;
const READY_EVERY_MS = 50;
const LOG_LIMIT = 10_000_000;
const SLOW_CYCLE_MS = 50;
/** Exit code of what no restart would help. */
const UNRECOVERABLE_EXIT_CODE = 2;

export interface ServiceProcessOptions {
  service: string;
  /** `orders`, or `orders-2` for a second one. */
  name: string;
  /** Origin of its HTTP API. */
  url: string;
  /** Origin of its metrics. */
  admin: string;
  env: Record<string, string>;
  /** What it says is appended here. */
  log: string;
  /** The file that Node.js runs, and its arguments. */
  program: string[];
  /** File that says which of several processes has the port of `url`. */
  portHolder?: string;
  say(line: string): void;
  /** Gets what the process sends on its channel. */
  onMessage?(message: unknown): void;
}

/** A service as a process that is started again whenever it dies, until it is told to stop. */
export class ServiceProcess {
  readonly service: string;
  readonly name: string;
  readonly url: string;
  readonly admin: string;
  readonly log: string;
  readonly #options: ServiceProcessOptions;
  #process: ChildProcess | undefined;
  #wanted = false;
  #deaths = 0;
  #restarts = 0;
  #wake = new AbortController();
  /** Its last start failed in a way that no other would. */
  #gaveUp = false;
  #fault: 'hung' | 'slow' | 'failing' | undefined;
  #slowing: NodeJS.Timeout[] = [];

  constructor(options: ServiceProcessOptions) {
    this.#options = options;
    ({ service: this.service, name: this.name, url: this.url, admin: this.admin, log: this.log } = options);
  }

  /** Undefined between a death and the next start. */
  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** Times that it was started again after a death. */
  get restarts(): number {
    return this.#restarts;
  }

  get condition(): ReplicaCondition {
    return this.#process === undefined ? 'down' : (this.#fault ?? 'running');
  }

  /** Whether it is the one that serves at `url`; undefined where no other could. */
  get holdsPort(): boolean | undefined {
    const { portHolder } = this.#options;
    return portHolder === undefined ? undefined : this.pid !== undefined && readHolder(portHolder)?.pid === this.pid;
  }

  /** Starts the process without waiting; see `waitUntilReady`. */
  start(): void {
    if (this.#wanted) return;
    this.#wanted = true;
    this.#gaveUp = false;
    this.#deaths = 0;
    this.#spawn();
  }

  /** Whether it takes requests now, or would at once if the process that holds its port died. */
  async isReady(): Promise<boolean> {
    const { portHolder } = this.#options;
    const [serves, standsBy] = await Promise.all([
      fetchHealth(this.url).then((answer) => answer?.ok === true),
      portHolder === undefined || this.holdsPort || fetchHealth(this.admin).then(isStandby),
    ]);
    return serves && standsBy;
  }

  /** @throws Error in one line when it cannot start, or not in time. */
  async waitUntilReady(withinMs: number): Promise<void> {
    for (const end = Date.now() + withinMs; !(await this.isReady()); await sleep(READY_EVERY_MS)) {
      if (this.#wanted && !this.#gaveUp && Date.now() < end) continue;
      throw new Error(readLastMessage(this.log) || `${this.name} is not ready; see ${this.log}`);
    }
  }

  /** Any signal: KILL (the default) or STOP and CONT, for tests. @returns whether there was a process. */
  kill(signal: NodeJS.Signals = 'SIGKILL'): boolean {
    return this.#process?.kill(signal) ?? false;
  }

  /** Puts it in trouble, or out of it. */
  control(action: ReplicaAction): void {
    this.#endFault();
    if (action === 'kill') this.kill();
    if (action === 'slow' && this.#process) this.#slowDown();
    if (action === 'hang' && this.kill('SIGSTOP')) this.#fault = 'hung';
    if (action === 'fail' && this.#tell('answer-with-errors')) this.#fault = 'failing';
  }

  /** @returns whether there was a process. */
  #tell(message: ErrorInjection): boolean {
    return this.#process?.connected === true && this.#process.send(message, () => undefined);
  }

  /** It runs for a tenth of the time. */
  #slowDown(): void {
    this.#fault = 'slow';
    const still = setInterval(() => {
      this.kill('SIGSTOP');
      const on = setTimeout(() => this.kill('SIGCONT'), 0.9 * SLOW_CYCLE_MS);
      this.#slowing = [still, on];
    }, SLOW_CYCLE_MS);
    this.#slowing = [still];
  }

  #endFault(): void {
    for (const timer of this.#slowing.splice(0)) clearTimeout(timer); // ends an interval too
    if (this.#fault === 'failing') this.#tell('answer-as-usual');
    else if (this.#fault) this.kill('SIGCONT');
    this.#fault = undefined;
  }

  /** Told to stop, and killed when it takes too long; it is not started again. */
  async stop(): Promise<void> {
    this.#wanted = false;
    this.#endFault();
    this.#wake.abort();
    const stopping = this.#process;
    if (!stopping || hasExited(stopping)) return;
    const gone = once(stopping, 'exit');
    stopping.kill('SIGTERM');
    stopping.kill('SIGCONT'); // one that stands still would not hear
    const late = setTimeout(() => stopping.kill('SIGKILL'), STOP_WITHIN_MS);
    await gone;
    clearTimeout(late);
  }

  async restart(): Promise<void> {
    await this.stop();
    this.start();
  }

  #spawn(): void {
    const file = openLogFile(this.log);
    const begun = Date.now();
    const { env, program } = this.#options;
    // The channel closes when this process dies, and then the child stops.
    const child = spawn(process.execPath, [...process.execArgv, '--max-semi-space-size=6', ...program], {
      // In a group of its own: Ctrl-C in a terminal goes to this process, which stops them in order.
      env: { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'], ...env },
      stdio: ['ignore', file, file, 'ipc'],
      detached: true,
    });
    closeSync(file);
    this.#process = child;
    child.once('error', () => undefined);
    child.on('message', (message) => this.#options.onMessage?.(message));
    child.once('exit', (code, signal) => void this.#died(code, signal, Date.now() - begun));
  }

  async #died(code: number | null, signal: NodeJS.Signals | null, livedMs: number): Promise<void> {
    this.#process = undefined;
    this.#endFault();
    if (!this.#wanted) return;
    this.#deaths = deathsInARow(this.#deaths, livedMs);
    this.#gaveUp = code === UNRECOVERABLE_EXIT_CODE;
    const delay = backoffMs(this.#deaths);
    this.#options.say(`${this.name} ended (${signal ?? `code ${code}`}): starting it again in ${delay} ms`);
    this.#wake = new AbortController();
    await sleep(delay, undefined, { signal: this.#wake.signal }).catch(() => undefined);
    if (!this.#wanted || this.#process) return;
    this.#restarts += 1;
    this.#spawn();
  }
}

function fetchHealth(origin: string): Promise<{ ok: boolean; text: string } | undefined> {
  return fetch(`${origin}/health/ready`, { signal: AbortSignal.timeout(2_000) })
    .then(async (answer) => ({ ok: answer.ok, text: await answer.text() }))
    .catch(() => undefined);
}

function isStandby(answer: { text: string } | undefined): boolean {
  return answer?.text.includes('"standby"') === true;
}

function hasExited({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}

/** One that has grown too long is put aside. */
function openLogFile(log: string): number {
  const { size } = statSync(log, { throwIfNoEntry: false }) ?? { size: 0 };
  if (size > LOG_LIMIT) renameSync(log, `${log}.1`);
  return openSync(log, 'a', 0o600);
}

/** The last line that is for people; the others are JSON. */
function readLastMessage(log: string): string {
  const file = openSync(log, 'r');
  const { size } = fstatSync(file);
  const tail = Buffer.alloc(Math.min(size, 8_192));
  readSync(file, tail, 0, tail.length, size - tail.length);
  closeSync(file);
  return (
    tail
      .toString()
      .trim()
      .split('\n')
      .findLast((line) => line !== '' && !line.startsWith('{')) ?? ''
  );
}
