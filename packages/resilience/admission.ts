import type { Clock } from '@tradewind/chassis/clock.ts';
import type { CodedError } from '@tradewind/messages/errors.ts';
import type { Call } from './policy.ts';
import { SharedTimer, type Alarm } from '@tradewind/chassis/shared-timer.ts';

export type AdmissionState = { status: 'free' | 'queueing' | 'full'; limit: number; inFlight: number; queued: number };

export interface AdmissionOptions {
  clock: Pick<Clock, 'now' | 'elapsed' | 'after'>;
  /** Calls under way at a time. */
  limit: number;
  /** Calls that may wait for a place. */
  queue: number;
  /** For a call that gets no place. */
  refuse(): CodedError;
}

interface Waiting extends Alarm {
  handleEvent(): void;
  priority: number;
  signal: AbortSignal | undefined;
  enter(): void;
}

/** Places for calls, and a bounded queue before them: higher priorities first, then those that came first. */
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

  /** Whether the next call gets a place at once. */
  get isFree(): boolean {
    return this.#inFlight < this.#options.limit && this.#waiting.length === 0;
  }

  get limit(): number {
    return this.#options.limit;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  /**
   * Takes a place, which `leave` gives back.
   * @returns undefined if the place is there at once; else what to wait for, which rejects with the refusal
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

  /** Calls under way, and calls that wait already, stay. */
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

  /** The last one of a lower priority makes room for this one. */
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
      const dueAt = clock.elapsed() + deadline - clock.now();
      const waiting: Waiting = { priority, signal, dueAt, enter: resolve, ring: giveUp, handleEvent: giveUp };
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
