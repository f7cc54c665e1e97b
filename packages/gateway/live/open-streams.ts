import { Problem } from '@tradewind/chassis/http/problem.ts';
import { Shares, type Party } from '../http/shares.ts';

export interface StreamLimits {
  /** The most open event streams of all callers. */
  inAll: number;
  ofCaller: number;
}

/** Counts the event streams or the WebSockets of each caller, and bounds them. */
export class OpenStreams {
  readonly #limits: StreamLimits;
  readonly #noun: string;
  readonly #shares: Shares;

  constructor(limits: StreamLimits, noun = 'event streams') {
    this.#noun = noun;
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
      throw new Problem('rate-limited', `A caller may have ${ofCaller} ${this.#noun} at a time.`);
    const leave = this.#shares.enter(party);
    if (!leave) throw new Problem('overloaded', `The gateway takes ${inAll} ${this.#noun} at a time.`);
    return leave;
  }
}
