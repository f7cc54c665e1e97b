import { Problem } from '@tradewind/chassis/http/problem.ts';

/** The share by which requests with a priority may exceed the limit on requests in flight. */
const RESERVE = 0.1;

/** Counts the requests in flight, and bounds them. */
export class Places {
  readonly #limit: number;
  #inFlight = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get load(): { inFlight: number; limit: number } {
    return { inFlight: this.#inFlight, limit: this.#limit };
  }

  /**
   * Admits a request.
   * @returns a function that releases its slot
   * @throws Problem `service-unavailable`
   */
  enter(priority = 0): () => void {
    const limit = priority > 0 ? Math.floor(this.#limit * (1 + RESERVE)) : this.#limit;
    if (this.#inFlight >= limit)
      throw new Problem('service-unavailable', 'The gateway handles too many requests at the moment.');
    this.#inFlight += 1;
    return () => {
      this.#inFlight -= 1;
    };
  }
}
