import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { Gauge } from 'prom-client';
import { workerErrors } from '../../commands/runtime/errors.ts';
import type { PartContext } from '../../parts/part.ts';
import { CallGate } from '../../parts/runtime/call-gate.ts';
import { HEARTBEAT_LASTS_MS, ProcessRegistry } from '../../parts/runtime/process-registry.ts';
import { isRecent } from '../../commands/runtime/deaths.ts';
import { joinByWorker, slowCallsLevel, type OverdueWorker } from './slow-calls.ts';

/** How often a process with slow calls sends a heartbeat. */
const HEARTBEAT_EVERY_MS = 5_000;
/** A call is slow from this age on. The calls are looked at this often. */
const SLOW_FROM_MS = 1_000;
/** A call that still runs at this age is in a heartbeat. */
export const IN_HEARTBEAT_AFTER_MS = 3_000;
/** The deadline of a worker that declares none. The heartbeat checks it, so that a call needs no timer of its own. */
const DEFAULT_DEADLINE_MS = 300_000;
/** A call without a declared deadline is overdue after this time, or sooner if its saga sends the command again. */
const OVERDUE_AFTER_MS = 30_000;
/** A service that stops without `finishCalls`, as for a pause, waits for a call until the call is this old. */
const STOP_AT_AGE_MS = 10_000;
/** A stop waits this long for a call that it has aborted. */
const RETURNS_WITHIN_MS = 250;
/**
 * A call that still runs this long after its deadline hangs. Only the end of its process can free its key and its place.
 * The alert TradewindWorkerHangs fires before that.
 */
const HUNG_AFTER_MS = 180_000;

export interface CallRequest {
  /** The worker's queue. */
  worker: string;
  /** The lineage of the call's events. Its `causationid` is the id of the command. */
  lineage: Lineage;
  deadlineMs: number | undefined;
  /** Called if the user's code returns after a stop, when the service has started again. */
  onLateEnd?: (() => void) | undefined;
}

/** One run of a worker's `run`, from its start until its promise settles, which may be never. */
interface RunningCall extends CallRequest {
  since: number;
  began: number;
  isOverdue: boolean;
  /** A call is `late` after its deadline, and `hung` once its process is to be replaced. */
  stage: 'in-time' | 'late' | 'hung';
  controller: AbortController;
  /** Stops waiting for the call. */
  abandon(error: Error): void;
  timers: (() => void)[];
  /** What waits for the end of the user's code. */
  atEnd: (() => void)[];
}

/**
 * Knows the calls that the workers of one service run in this process. It aborts a call at its deadline and at a stop, names
 * the calls that are overdue, has the process replaced if one hangs, and tells the other processes that slow calls still run.
 */
export class WorkerCalls {
  /** Counts the calls of all services in this process. */
  readonly gate: CallGate;
  readonly #context: Pick<PartContext, 'runtime' | 'sharedProcess'>;
  readonly #workers = new Set<string>();
  readonly #calls = new Map<string, Set<RunningCall>>();
  readonly #registry: ProcessRegistry<{ overdue: OverdueWorker[] }>;
  #cancelHeartbeat: (() => void) | undefined;
  /** When the heartbeat was sent that the other processes see, on the monotonic clock. */
  #heartbeatAt: number | undefined;
  #isStopping = false;
  #abortAtAgeMs = STOP_AT_AGE_MS;

  constructor(context: Pick<PartContext, 'runtime' | 'store' | 'sharedProcess'>) {
    this.gate = context.sharedProcess?.calls ?? new CallGate();
    this.#context = context;
    this.#registry = new ProcessRegistry(context.store, context.runtime, { levels: slowCallsLevel });
  }

  /** The id by which a receipt names this process. */
  get process(): string {
    return this.#registry.id;
  }

  /** Lists the other processes that are alive and have slow calls. */
  async listBusyProcesses(): Promise<string[]> {
    return Object.keys((await this.#registry.read()).others);
  }

  /** Adds a worker to the metrics. */
  add(worker: string): void {
    if (this.#workers.size === 0) this.#registerMetrics();
    this.#workers.add(worker);
  }

  /**
   * Runs the user's code for a command, and waits until it has returned, even after an abort. Only a stop ends that wait.
   * The result of an aborted call is dropped, since the code may have left its work half done.
   * @throws CodedError `worker-deadline-passed` · `worker-lease-lost` · `worker-unavailable`, or what `work` throws
   */
  run<Result>(request: CallRequest, work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const { clock } = this.#context.runtime;
    const { lineage, deadlineMs } = request;
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const controller = new AbortController();
    let isAbandoned = false;
    const call: RunningCall = {
      ...request,
      since: clock.now(),
      began: clock.elapsed(),
      isOverdue: false,
      stage: 'in-time',
      controller,
      abandon(error) {
        isAbandoned = true;
        reject(error);
      },
      timers: [],
      atEnd: [this.gate.count(clock.elapsed())],
    };
    if (deadlineMs !== undefined) call.timers.push(clock.after(deadlineMs, () => this.#passDeadline(call)));
    this.#calls.set(lineage.causationid, (this.#calls.get(lineage.causationid) ?? new Set()).add(call));
    if (this.#isStopping) this.#giveUpSoon(call);
    else this.#cancelHeartbeat ??= clock.after(SLOW_FROM_MS, () => void this.#heartbeat());
    const { signal } = controller;
    const end = (settle: () => void) => {
      this.#end(call, isAbandoned);
      if (signal.aborted) reject(signal.reason);
      else settle();
    };
    work(signal).then(
      (result) => end(() => resolve(result)),
      (error: unknown) => end(() => reject(error)),
    );
    return promise;
  }

  /** Aborts the calls of a command that another process may have taken. */
  abortLost(commandId: string): void {
    for (const { worker, lineage, controller } of this.#calls.get(commandId) ?? []) {
      if (controller.signal.aborted) continue;
      const text = `this process has lost its lease, so the call of the worker ${worker} for ${lineage.correlationid} is aborted`;
      this.#context.runtime.logger.warn({ code: 'worker-lease-lost', worker, ...messageFields(lineage) }, text);
      controller.abort(workerErrors.error('worker-lease-lost', text));
    }
  }

  /** Whether a call for a command has made this process ask for its replacement. */
  isHung(commandId: string): boolean {
    return [...(this.#calls.get(commandId) ?? [])].some(({ stage }) => stage === 'hung');
  }

  /** Whether the user's code still runs for a command in this process, even past its deadline. */
  isRunning(commandId: string): boolean {
    return this.#calls.has(commandId);
  }

  /** Resolves when the calls that now run for a command in this process have ended, which may be never. */
  async untilEnded(commandId: string): Promise<void> {
    const calls = [...(this.#calls.get(commandId) ?? [])];
    await Promise.all(calls.map(({ atEnd }) => new Promise<void>((resolve) => atEnd.push(resolve))));
  }

  /**
   * Whether the user's code may still run for a command, here or elsewhere.
   * @param runners when each process began its last call, as the command's receipt has it.
   */
  async mayBeRunning(commandId: string, runners?: Record<string, number>): Promise<boolean> {
    return this.isRunning(commandId) || (await this.findCallElsewhere(runners, 0, HEARTBEAT_LASTS_MS)) !== undefined;
  }

  hasOtherRunner(runners: Record<string, number> = {}): boolean {
    return Object.keys(runners).some((process) => process !== this.process);
  }

  /**
   * Finds out whether another of these processes may still run a call that it began after `since`.
   * @param graceMs how long a call counts without a heartbeat. It is short by default, so that work goes on soon after a death.
   * @returns `unsureMs` if that time is not over yet
   */
  async findCallElsewhere(runners: Record<string, number> = {}, since = 0, graceMs = IN_HEARTBEAT_AFTER_MS) {
    const others = Object.entries(runners).filter(([process, at]) => process !== this.process && at > since);
    if (others.length === 0) return undefined;
    const now = this.#context.runtime.clock.now();
    const unsureMs = Math.max(...others.map(([, at]) => (isRecent(at, now) ? Math.min(at - now, 0) + graceMs : 0)));
    if (unsureMs > 0) return { unsureMs };
    const busy = await this.listBusyProcesses();
    return others.some(([process]) => busy.includes(process)) ? { unsureMs: undefined } : undefined;
  }

  /** Notes that a saga has stopped waiting for a command, and has sent it again. */
  noteResent(commandId: string): void {
    for (const call of this.#calls.get(commandId) ?? []) if (call.deadlineMs === undefined) this.#markOverdue(call);
  }

  start(): void {
    this.#isStopping = false;
  }

  /** Limits the wait for all calls, so that the consumers can stop. A call is aborted once it is `abortAtAgeMs` old. */
  stop(abortAtAgeMs = STOP_AT_AGE_MS): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    this.#abortAtAgeMs = abortAtAgeMs;
    this.#cancelHeartbeat?.();
    this.#cancelHeartbeat = undefined;
    for (const call of this.#all()) this.#giveUpSoon(call);
  }

  #giveUpSoon(call: RunningCall): void {
    const { clock } = this.#context.runtime;
    const giveUp = () => {
      call.timers.forEach((cancel) => cancel());
      const error = workerErrors.error('worker-unavailable', `the process of the worker ${call.worker} stops`);
      call.timers.push(clock.after(RETURNS_WITHIN_MS, () => call.abandon(error)));
      call.controller.abort(error);
    };
    call.timers.push(clock.after(call.isOverdue ? 0 : this.#abortAtAgeMs - (clock.elapsed() - call.began), giveUp));
  }

  #end(call: RunningCall, isAbandoned: boolean): void {
    const { causationid } = call.lineage;
    const ofCommand = this.#calls.get(causationid);
    call.timers.forEach((cancel) => cancel());
    if (ofCommand?.delete(call) && ofCommand.size === 0) this.#calls.delete(causationid);
    call.atEnd.forEach((tell) => tell());
    if (isAbandoned && !this.#isStopping) call.onLateEnd?.();
  }

  #passDeadline(call: RunningCall): void {
    const { worker, deadlineMs } = call;
    const limit =
      deadlineMs === undefined
        ? `${DEFAULT_DEADLINE_MS} ms: give it a deadline if it needs longer`
        : `${deadlineMs} ms`;
    this.#markOverdue(call);
    call.stage = 'late';
    call.timers.push(this.#context.runtime.clock.after(HUNG_AFTER_MS, () => this.#replaceProcess(call)));
    const text = `the worker ${worker} has not returned within ${limit}`;
    call.controller.abort(workerErrors.error('worker-deadline-passed', text));
  }

  #replaceProcess(call: RunningCall): void {
    const { runtime, sharedProcess } = this.#context;
    if (sharedProcess?.isDebugged) return;
    call.stage = 'hung';
    const { worker, lineage } = call;
    const text = `the worker ${worker} still runs for ${lineage.correlationid} ${HUNG_AFTER_MS / 1_000} s after its deadline, so this process is replaced: pass the call's signal on, or raise its deadline`;
    runtime.logger.error({ code: 'worker-hung', worker, ...messageFields(lineage) }, text);
    sharedProcess?.replace(text);
  }

  #markOverdue(call: RunningCall): void {
    if (call.isOverdue) return;
    call.isOverdue = true;
    const { clock, logger } = this.#context.runtime;
    const { worker, lineage, deadlineMs } = call;
    const seconds = Math.round((clock.elapsed() - call.began) / 100) / 10;
    const cure =
      deadlineMs === undefined
        ? `its signal is aborted after ${DEFAULT_DEADLINE_MS / 1_000} s`
        : 'its signal is aborted';
    logger.warn(
      { code: 'worker-overdue', worker, ...messageFields(lineage) },
      `the worker ${worker} has not returned for ${lineage.correlationid} after ${seconds} s: ${cure}`,
    );
  }

  /** Tells the other processes and the console of the slow calls, for as long as there are any. */
  async #heartbeat(): Promise<void> {
    const { clock, logger } = this.#context.runtime;
    const ageOf = (call: RunningCall) => clock.elapsed() - call.began;
    this.#watchCallsWithoutDeadline();
    const hasSlow = this.#all().some((call) => call.isOverdue || ageOf(call) >= SLOW_FROM_MS);
    const isDue = this.#heartbeatAt === undefined ? hasSlow : clock.elapsed() - this.#heartbeatAt >= HEARTBEAT_EVERY_MS;
    if (isDue) this.#heartbeatAt = hasSlow ? clock.elapsed() : undefined;
    const goesOn = this.#calls.size > 0 || this.#heartbeatAt !== undefined;
    this.#cancelHeartbeat = goesOn ? clock.after(SLOW_FROM_MS, () => void this.#heartbeat()) : undefined;
    if (!isDue) return;
    await this.#registry
      .announce(hasSlow ? { overdue: this.#overdue() } : undefined)
      .catch((err: unknown) => logger.info({ err }, 'the slow calls of workers were not recorded'));
  }

  #watchCallsWithoutDeadline(): void {
    for (const call of this.#all().filter(({ deadlineMs, stage }) => deadlineMs === undefined && stage === 'in-time')) {
      const ageMs = this.#context.runtime.clock.elapsed() - call.began;
      if (ageMs >= DEFAULT_DEADLINE_MS) this.#passDeadline(call);
      else if (ageMs >= OVERDUE_AFTER_MS) this.#markOverdue(call);
    }
  }

  #overdue(): OverdueWorker[] {
    const overdue = this.#all().filter(({ isOverdue }) => isOverdue);
    return joinByWorker(
      overdue.map(({ worker, since, lineage }) => ({ worker, calls: 1, since, oldest: lineage.correlationid })),
    );
  }

  #all(): RunningCall[] {
    return [...this.#calls.values()].flatMap((calls) => [...calls]);
  }

  #registerMetrics(): void {
    const counts = () => {
      const overdue = this.#overdue();
      return [...this.#workers].map((worker) => overdue.find((each) => each.worker === worker) ?? { worker, calls: 0 });
    };
    new Gauge({
      name: 'worker_calls_overdue',
      help: 'Calls of a worker that still run, although their deadline has passed or their saga has stopped waiting.',
      labelNames: ['worker'],
      registers: [this.#context.runtime.metrics],
      collect() {
        for (const { worker, calls } of counts()) this.set({ worker }, calls);
      },
    });
  }
}
