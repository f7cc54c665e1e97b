import type { Clock } from '@tradewind/chassis/clock.ts';
import type { CodedError } from '@tradewind/messages/errors.ts';
import type { Call } from './policy.ts';
import { SharedTimer, type Alarm } from '@tradewind/chassis/shared-timer.ts';

export type AdmissionState = { status: 'free' | 'queueing' | 'full'; limit: number; inFlight: number; queued: number };

export interface AdmissionOptions {
  clock: Pick<Clock, 'now' | 'elapsed' | 'after'>;
  /** The most calls in flight at a time. */
  limit: number;
  /** The most calls that may wait for a slot. */
  queue: number;
  /** Creates the error for a call that gets no slot. */
  refuse(): CodedError;
}

interface Waiting extends Alarm {
  handleEvent(): void;
  since: number;
  priority: number;
  signal: AbortSignal | undefined;
  enter(): void;
}

/** A semaphore with a bounded queue: higher priorities go first, then those that came first. */
export class Admission {
  readonly #options: AdmissionOptions;
  readonly #timer: SharedTimer;
  readonly #waiting: Waiting[] = [];
  #inFlight = 0;

  constructor(options: AdmissionOptions) {
    this.#options = { ...options };
    this.#timer = new SharedTimer(options.clock);
  }

  get state(): AdmissionState {
    const { limit, queue } = this.#options;
    const { length: queued } = this.#waiting;
    const status = this.isFree ? 'free' : queued < queue ? 'queueing' : 'full';
    return { status, limit, inFlight: this.#inFlight, queued };
  }

  /** Whether the next call gets a slot at once. */
  get isFree(): boolean {
    return this.#inFlight < this.#options.limit && this.#waiting.length === 0;
  }

  /** How long the call that is next has waited; 0 if none waits. */
  get waitedMs(): number {
    const [next] = this.#waiting;
    return next ? this.#options.clock.elapsed() - next.since : 0;
  }

  get limit(): number {
    return this.#options.limit;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  /**
   * Takes a slot, which `leave` releases.
   * @returns undefined if a slot was free; otherwise a promise for one, which rejects with the refusal
   */
  enter(call: Call): Promise<void> | undefined {
    if (this.isFree) {
      this.#inFlight += 1;
      return undefined;
    }
    return this.#wait(call);
  }

  leave(): void {
    this.#inFlight -= 1;
    this.#admitWaiting();
  }

  /** Changes the limits. Calls that are in flight or already waiting are kept. */
  resize(limit: number, queue: number): void {
    Object.assign(this.#options, { limit, queue });
    this.#admitWaiting();
  }

  #admitWaiting(): void {
    while (this.#inFlight < this.#options.limit) {
      const next = this.#waiting[0];
      if (!next) return;
      this.#remove(next);
      this.#inFlight += 1;
      next.enter();
    }
  }

  /** If the queue is full, evicts the last waiting call of a lower priority to make room. */
  #makeRoom(priority: number): void {
    if (this.#waiting.length < this.#options.queue) return;
    const last = this.#waiting.at(-1);
    if (!last || last.priority >= priority) throw this.#options.refuse();
    last.ring();
  }

  #wait({ priority = 0, signal, deadline }: Call): Promise<void> {
    const { clock, refuse } = this.#options;
    return new Promise((resolve, reject) => {
      this.#makeRoom(priority);
      if (signal?.aborted) throw refuse();
      const giveUp = (): void => {
        this.#remove(waiting);
        reject(refuse());
      };
      const since = clock.elapsed();
      const dueAt = since + deadline - clock.now();
      const waiting: Waiting = { priority, signal, since, dueAt, enter: resolve, ring: giveUp, handleEvent: giveUp };
      const later = this.#waiting.findLastIndex((each) => each.priority >= priority) + 1;
      this.#waiting.splice(later, 0, waiting);
      this.#timer.set(waiting);
      signal?.addEventListener('abort', waiting);
    });
  }

  #remove(waiting: Waiting): void {
    this.#waiting.splice(this.#waiting.indexOf(waiting), 1);
    this.#timer.cancel(waiting);
    waiting.signal?.removeEventListener('abort', waiting);
  }
}
