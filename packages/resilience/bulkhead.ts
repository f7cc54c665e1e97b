import type { Clock } from '@tradewind/chassis/clock.ts';
import { Admission, type AdmissionState } from './admission.ts';
import { refusal } from './errors.ts';
import type { Call, Operation, Policy } from './policy.ts';

export interface BulkheadOptions {
  clock: Pick<Clock, 'now' | 'elapsed' | 'after'>;
  /** The most calls in flight at a time. */
  limit: number;
  /** The most calls that may wait for a slot. Default 0. */
  queue?: number;
}

/** The retry delay suggested to a refused call. The bulkhead is full, so retrying at once would be pointless. */
const RETRY_AFTER_MS = 1_000;

/** Limits the concurrent calls to one dependency, so that it cannot use up all of the caller's resources. */
export class Bulkhead implements Policy {
  readonly #admission: Admission;

  constructor({ clock, limit, queue = 0 }: BulkheadOptions) {
    this.#admission = new Admission({ clock, limit, queue, refuse: () => refusal('bulkhead-full', RETRY_AFTER_MS) });
  }

  get state(): AdmissionState {
    return this.#admission.state;
  }

  /**
   * Runs an operation once there is a slot.
   * @throws CodedError `bulkhead-full`
   */
  async run<T>(operation: Operation<T>, call: Call): Promise<T> {
    const place = this.#admission.enter(call);
    if (place) await place;
    try {
      return await operation(call);
    } finally {
      this.#admission.leave();
    }
  }
}
