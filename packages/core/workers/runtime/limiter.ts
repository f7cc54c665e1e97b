import { createHash } from 'node:crypto';
import { storeErrors } from '@tradewind/event-store/port.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { workerErrors } from '../../commands/runtime/errors.ts';
import type { PartContext } from '../../parts/part.ts';
import type { ProcessRegistry } from '../../parts/runtime/process-registry.ts';
import type { AllBounds } from '../limits.ts';
import { deal, sum, WINDOW_MS, type Line } from './lines.ts';
import { linesOf, openShares, RENEW_EVERY_MS, type Share } from './shares.ts';

/** While commands wait, the shares are read at intervals that double between these two. */
const POLL_MS = { first: 10, longest: 100 };
const AFTER_FAILURE_MS = 500;
/** A command waits in the process for this long at most, since a broker takes back a delivery that seems to hang. */
const MAX_WAIT_MS = 300_000;

/** The right to make one call. */
export interface Permit {
  /** Says that the call begins now. */
  begin(): void;
  /** Says that the call has ended, or will not be made. */
  release(): void;
}

export interface Limited {
  limiter: Limiter;
  keyOf(command: Named, lineage: Lineage): string;
}

interface Waiter {
  key: string;
  since: number;
  resolve(permit: Permit | undefined): void;
  reject(error: Error): void;
}

interface LimiterOptions {
  /** The worker's queue. */
  worker: string;
  limits: AllBounds;
  /** How many deliveries of that queue a process handles at a time. */
  prefetch: number;
}

/**
 * Keeps the calls of one worker within its limits, together with the limiters of the other processes. A call holds one
 * of `atOnce` until it ends, and one of `perSecond` until a second after it began. One round at a time reads the
 * shares, and writes all that has changed here. No round runs while the worker is idle.
 */
export class Limiter {
  readonly #runtime: PartContext['runtime'];
  readonly #options: LimiterOptions;
  readonly #shares: ProcessRegistry<Share>;
  /** The lines of this process by key. Their `waiting` is counted anew in each round. */
  readonly #lines = new Map<string, Line>();
  readonly #waiters = new Set<Waiter>();
  #rounds: Promise<void> | undefined;
  #hasChanged = false;
  #pollMs = POLL_MS.first;
  #cancelPoll: (() => void) | undefined;
  #isStopping = false;

  constructor(context: Pick<PartContext, 'runtime' | 'store'>, options: LimiterOptions) {
    this.#runtime = context.runtime;
    this.#options = options;
    this.#shares = openShares(context, options.worker);
  }

  /**
   * Waits until a call for this key may begin.
   * @returns undefined if the command must wait in its queue instead, so that those of other keys get through.
   * @throws CodedError `worker-unavailable` when the process stops
   */
  acquire(clearKey: string): Promise<Permit | undefined> {
    // A key may be personal data, so only its digest is stored.
    const key = clearKey && createHash('sha256').update(clearKey).digest('base64url').slice(0, 16);
    return new Promise((resolve, reject) => {
      this.#waiters.add({ key, since: this.#runtime.clock.elapsed(), resolve, reject });
      if (this.#isStopping) this.stop();
      else this.#noteChange();
    });
  }

  start(): void {
    this.#isStopping = false;
  }

  /** Sends the waiting commands back to their queue. */
  stop(): void {
    this.#isStopping = true;
    for (const { reject } of this.#waiters)
      reject(workerErrors.error('worker-unavailable', `the process of the worker ${this.#options.worker} stops`));
    this.#waiters.clear();
    if (this.#lines.size > 0) this.#noteChange();
  }

  /** Gives the share of this process back after its last call, so that the others need not wait for its silence. */
  async leave(): Promise<void> {
    if (sum([...this.#lines.values()], 'recent') > 0) await this.#runtime.clock.sleep(WINDOW_MS + 2);
    await this.#rounds;
  }

  #noteChange(): void {
    this.#pollMs = POLL_MS.first;
    this.#wake();
  }

  #wake(): void {
    this.#hasChanged = true;
    this.#cancelPoll?.();
    this.#rounds ??= this.#runRounds();
  }

  async #runRounds(): Promise<void> {
    let nextMs: number | undefined;
    while (this.#hasChanged) {
      this.#hasChanged = false;
      nextMs = await this.#round().then(
        () => this.#nextRoundMs(),
        (error: unknown) => this.#afterFailure(error),
      );
    }
    this.#rounds = undefined;
    if (nextMs !== undefined) this.#cancelPoll = this.#runtime.clock.after(nextMs, () => this.#wake());
  }

  #nextRoundMs(): number | undefined {
    if (this.#waiters.size === 0) return this.#lines.size > 0 ? RENEW_EVERY_MS : undefined;
    const ms = this.#pollMs;
    this.#pollMs = Math.min(2 * ms, POLL_MS.longest);
    return ms;
  }

  async #afterFailure(err: unknown): Promise<number | undefined> {
    const { clock, logger, random } = this.#runtime;
    if (storeErrors.is(err, 'stream-conflict')) {
      this.#hasChanged = true;
      return void (await clock.sleep(random.next() * POLL_MS.first));
    }
    logger.info({ err, worker: this.#options.worker }, 'the limits of a worker were not read or recorded');
    return this.#isStopping ? undefined : AFTER_FAILURE_MS;
  }

  async #round(): Promise<void> {
    const { revision, others, save } = await this.#shares.read();
    const own = this.#countLines(revision);
    const admitted: Waiter[] = [];
    for (const line of deal(linesOf({ ...others, [this.#shares.id]: { lines: own } }), this.#options.limits)) {
      const waiter = own.includes(line) && [...this.#waiters].find((w) => w.key === line.key && !admitted.includes(w));
      if (!waiter) continue;
      admitted.push(waiter);
      this.#take(line, revision);
      line.waiting -= 1;
    }
    this.#makeRoom(own, linesOf(others), admitted);
    await save(own.some(isInUse) ? { lines: own.filter(isInUse) } : undefined);
    for (const waiter of admitted) if (this.#waiters.delete(waiter)) waiter.resolve(this.#permit(waiter.key, revision));
  }

  /** Returns copies of the lines that are in use. A new line waits behind those that are stored. */
  #countLines(revision: number): Line[] {
    for (const line of this.#lines.values()) line.waiting = 0;
    // When revisions begin again, a line with a turn from before would wait behind all others for ever.
    for (const line of this.#lines.values()) if (line.turn > revision + 1) line.turn = 0;
    for (const { key } of this.#waiters) this.#lineOf(key, revision).waiting += 1;
    for (const line of [...this.#lines.values()]) if (!isInUse(line)) this.#lines.delete(line.key);
    return [...this.#lines.values()].map((line) => ({ ...line }));
  }

  #lineOf(key: string, revision: number): Line {
    const line = this.#lines.get(key) ?? { key, running: 0, recent: 0, waiting: 0, turn: revision };
    this.#lines.set(key, line);
    return line;
  }

  /** Counts a call in a line, which then waits behind all others. */
  #take(line: Line, revision: number): void {
    line.running += 1;
    line.recent += this.#hasRate() ? 1 : 0;
    line.turn = revision + 0.5;
  }

  #hasRate(): boolean {
    const { perSecond, each } = this.#options.limits;
    return (perSecond ?? each?.perSecond) !== undefined;
  }

  /**
   * Sends commands of the busiest keys back to their queue, until a slot of the consumer is free for the next delivery.
   * The only command of a key keeps its place, and so do those of a worker without keys.
   */
  #makeRoom(own: Line[], others: Line[], admitted: Waiter[]): void {
    const { prefetch, limits } = this.#options;
    const left = () => [...this.#waiters].filter((waiter) => !admitted.includes(waiter));
    const turnAway = (waiter: Waiter | undefined) => {
      const line = own.find(({ key }) => key === waiter?.key);
      if (!waiter || !line) return;
      line.waiting -= 1;
      this.#waiters.delete(waiter);
      waiter.resolve(undefined);
    };
    for (const waiter of left()) if (this.#runtime.clock.elapsed() - waiter.since > MAX_WAIT_MS) turnAway(waiter);
    const isBusy = ({ key, waiting }: Line) =>
      waiting > 1 || (waiting > 0 && [...own, ...others].some((l) => l.key === key && l.running + l.recent > 0));
    const room = Math.min(prefetch / 2, prefetch - 1 - sum(own, 'running'));
    while (limits.each && sum(own, 'waiting') > room) {
      const [longest] = own.filter(isBusy).sort((a, b) => b.waiting - a.waiting);
      if (!longest) return;
      turnAway(left().findLast(({ key }) => key === longest.key));
    }
  }

  #permit(key: string, revision: number): Permit {
    const line = this.#lineOf(key, revision);
    this.#take(line, revision);
    const free = (field: 'running' | 'recent') => ((line[field] -= 1), this.#noteChange());
    let isUnused = this.#hasRate();
    return {
      begin: () => {
        // A timer may fire up to a millisecond early.
        if (isUnused) this.#runtime.clock.after(WINDOW_MS + 1, () => free('recent'));
        isUnused = false;
      },
      release() {
        if (isUnused) free('recent');
        free('running');
      },
    };
  }
}

function isInUse({ running, recent, waiting }: Line): boolean {
  return running + recent + waiting > 0;
}
