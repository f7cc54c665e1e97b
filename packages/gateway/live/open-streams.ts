import { Problem } from '@tradewind/chassis/http/problem.ts';
import { Shares, type Party } from '../http/shares.ts';

export interface StreamLimits {
  /** The most open event streams of all callers. */
  inAll: number;
  ofCaller: number;
}

/** Counts the event streams of each caller, and bounds them. */
export class OpenStreams {
  readonly #limits: StreamLimits;
  readonly #shares: Shares;

  constructor(limits: StreamLimits) {
    this.#limits = limits;
    this.#shares = new Shares(limits.inAll);
  }

  /**
   * Admits a stream.
   * @returns a function that releases its slot
   * @throws Problem `rate-limited` · `overloaded`
   */
  enter(party: Party): () => void {
    const { inAll, ofCaller } = this.#limits;
    if (this.#shares.takenBy(party) >= ofCaller)
      throw new Problem('rate-limited', `A caller may have ${ofCaller} event streams at a time.`);
    const leave = this.#shares.enter(party);
    if (!leave) throw new Problem('overloaded', `The gateway takes ${inAll} event streams at a time.`);
    return leave;
  }
}
