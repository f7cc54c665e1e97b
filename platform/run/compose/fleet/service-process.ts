import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, fstatSync, openSync, readSync, renameSync, statSync } from 'node:fs';
import { totalmem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ReplicaAction, ReplicaCondition } from '@tradewind/console/status.ts';
import { readHolder } from '@tradewind/host/active-passive/holder.ts';
import { processConfig } from '@tradewind/host/config.ts';
import type { ErrorInjection } from '@tradewind/host/injected-errors.ts';
import { restartDelayMs, deathsInARow } from '../../os/backoff.ts';

/** A process is killed this long after the time that its own settings give to a stop. */
const KILL_AFTER_MS = 5_000;
const READY_EVERY_MS = 50;
const LOG_LIMIT = 10_000_000;
const SLOW_CYCLE_MS = 50;
/** A larger semi-space saves CPU under load, and takes up to three times its size in each of the many processes. */
const SEMI_SPACE_MB = totalmem() >= 12 * 2 ** 30 ? 16 : 6;
/** The exit code of a failure that a restart would not fix. */
const UNRECOVERABLE_EXIT_CODE = 2;

export interface ServiceProcessOptions {
  service: string;
  /** The process's name: `orders`, or `orders-2` for a second replica. */
  name: string;
  /** The origin of the process's HTTP API. */
  url: string;
  /** The origin of the process's admin port, which serves its metrics. */
  admin: string;
  env: Record<string, string>;
  /** The file to which the process's output is appended. */
  log: string;
  /** The file that Node.js runs, and its arguments. */
  program: string[];
  /** The file that says which of several gateway processes currently listens on the port of `url`. */
  portHolder?: string;
  say(line: string): void;
  /** Called with each message that the process sends over its IPC channel. */
  onMessage?(message: unknown): void;
}

/** Returns how long a process with these variables may take to stop. With an invalid one it has not started. */
function stopTimeOf(env: Record<string, string>): number {
  const read = (name: 'DRAIN_MS' | 'STOP_WITHIN_MS') => processConfig[name].safeParse(env[name]).data ?? 0;
  return read('DRAIN_MS') + read('STOP_WITHIN_MS');
}

/** Supervises a service's child process, and restarts it whenever it dies, until it is told to stop. */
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
  /** Whether the last start failed in a way that a restart would not fix. */
  #gaveUp = false;
  #fault: 'hung' | 'slow' | 'failing' | undefined;
  #slowing: NodeJS.Timeout[] = [];

  constructor(options: ServiceProcessOptions) {
    this.#options = options;
    ({ service: this.service, name: this.name, url: this.url, admin: this.admin, log: this.log } = options);
  }

  /** The process id; undefined between a crash and the next start. */
  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** Whether the process has been started, and not stopped since. */
  get isWanted(): boolean {
    return this.#wanted;
  }

  /** How often the process was restarted after a crash. */
  get restarts(): number {
    return this.#restarts;
  }

  get condition(): ReplicaCondition {
    return this.#process === undefined ? 'down' : (this.#fault ?? 'running');
  }

  /** Whether this process is the one that serves at `url`; undefined if it shares the port with no other. */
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

  /** Whether the process serves requests, or is a standby that would take over at once if the serving process died. */
  async isReady(): Promise<boolean> {
    const { portHolder } = this.#options;
    const [serves, standsBy] = await Promise.all([
      fetchHealth(this.url).then((answer) => answer?.ok === true),
      portHolder === undefined || this.holdsPort || fetchHealth(this.admin).then(isStandby),
    ]);
    return serves && standsBy;
  }

  /**
   * Waits until the process is ready. If it reports that it needs `tradewind recover`, this prints that and returns.
   * @throws Error in one line when it cannot start, or not in time.
   */
  async waitUntilReady(withinMs: number): Promise<'ready' | 'needs-recovery'> {
    for (const end = Date.now() + withinMs; !(await this.isReady()); await sleep(READY_EVERY_MS)) {
      if ((await fetchHealth(this.url))?.text.includes('tradewind recover')) {
        this.#options.say(
          `${this.name} takes no write, since its database and the log disagree: run \`tradewind recover\``,
        );
        return 'needs-recovery';
      }
      if (this.#wanted && !this.#gaveUp && Date.now() < end) continue;
      throw new Error(readLastMessage(this.log) || `${this.name} is not ready; see ${this.log}`);
    }
    return 'ready';
  }

  /**
   * Sends a signal to the process: KILL by default, or STOP and CONT in tests.
   * @returns whether there was a process.
   */
  kill(signal: NodeJS.Signals = 'SIGKILL'): boolean {
    return this.#process?.kill(signal) ?? false;
  }

  /** Injects a fault into the process, or ends the current one. */
  control(action: ReplicaAction): void {
    this.#endFault();
    if (action === 'kill') this.kill();
    if (action === 'slow' && this.#process) this.#slowDown();
    if (action === 'hang' && this.kill('SIGSTOP')) this.#fault = 'hung';
    if (action === 'fail' && this.#tell('answer-with-errors')) this.#fault = 'failing';
  }

  /**
   * Sends an error injection over the IPC channel.
   * @returns whether there was a process.
   */
  #tell(message: ErrorInjection): boolean {
    return this.#process?.connected === true && this.#process.send(message, () => undefined);
  }

  /** Slows the process down by pausing it for nine tenths of the time. */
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
    for (const timer of this.#slowing.splice(0)) clearTimeout(timer); // `clearTimeout` also clears an interval.
    if (this.#fault === 'failing') this.#tell('answer-as-usual');
    else if (this.#fault) this.kill('SIGCONT');
    this.#fault = undefined;
  }

  /** Stops the process gracefully, and kills it if that takes too long. It is not restarted. */
  async stop(): Promise<void> {
    this.#wanted = false;
    this.#endFault();
    this.#wake.abort();
    const stopping = this.#process;
    if (!stopping || hasExited(stopping)) return;
    const gone = once(stopping, 'exit');
    stopping.kill('SIGTERM');
    stopping.kill('SIGCONT'); // A paused process is continued, or it would not handle the signal to stop.
    const late = setTimeout(() => stopping.kill('SIGKILL'), stopTimeOf(this.#options.env) + KILL_AFTER_MS);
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
    const { size: loggedBefore } = fstatSync(file);
    const { env, program } = this.#options;
    // The IPC channel closes when this process dies, and then the child stops.
    const child = spawn(process.execPath, [...process.execArgv, `--max-semi-space-size=${SEMI_SPACE_MB}`, ...program], {
      // The child has its own process group, so Ctrl-C reaches only this process, which stops the children in order.
      env: { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'], ...env },
      stdio: ['ignore', file, file, 'ipc'],
      detached: true,
    });
    closeSync(file);
    this.#process = child;
    child.once('error', () => undefined);
    child.on('message', (message) => this.#options.onMessage?.(message));
    child.once('exit', (code, signal) => {
      const reason = this.#wanted && code === 1 ? readLastMessage(this.log, loggedBefore) : '';
      if (reason) this.#options.say(reason);
      void this.#died(code, signal, Date.now() - begun);
    });
  }

  async #died(code: number | null, signal: NodeJS.Signals | null, livedMs: number): Promise<void> {
    this.#process = undefined;
    this.#endFault();
    if (!this.#wanted) return;
    this.#deaths = deathsInARow(this.#deaths, livedMs);
    this.#gaveUp = code === UNRECOVERABLE_EXIT_CODE;
    const delay = restartDelayMs(this.#deaths);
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

/** Opens a log file for appending, after rotating it if it has grown too large. */
function openLogFile(log: string): number {
  const { size } = statSync(log, { throwIfNoEntry: false }) ?? { size: 0 };
  if (size > LOG_LIMIT) renameSync(log, `${log}.1`);
  return openSync(log, 'a', 0o600);
}

/** Returns the log's last plain-text line after the byte `from`, skipping the JSON lines and the frames of a stack. */
function readLastMessage(log: string, from = 0): string {
  if (!existsSync(log)) return '';
  const file = openSync(log, 'r');
  const { size } = fstatSync(file);
  const tail = Buffer.alloc(Math.max(0, Math.min(size - from, 8_192)));
  readSync(file, tail, 0, tail.length, size - tail.length);
  closeSync(file);
  return (
    tail
      .toString()
      .trim()
      .split('\n')
      .findLast((line) => /^[^\s{]/.test(line)) ?? ''
  );
}
