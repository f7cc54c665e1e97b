import { Problem } from '@tradewind/chassis/http/problem.ts';

export interface StreamLimits {
  /** The most open event streams of all callers. */
  inAll: number;
  ofCaller: number;
}

/** Counts the event streams of each caller, and bounds them. */
export class StreamPlaces {
  readonly #limits: StreamLimits;
  readonly #byCaller = new Map<string, number>();
  #taken = 0;

  constructor(limits: StreamLimits) {
    this.#limits = limits;
  }

  /**
   * Admits a stream.
   * @returns a function that releases its place
   * @throws Problem `rate-limited` · `overloaded`
   */
  enter(caller: string): () => void {
    const { inAll, ofCaller } = this.#limits;
    if ((this.#byCaller.get(caller) ?? 0) >= ofCaller)
      throw new Problem('rate-limited', `A caller may have ${ofCaller} event streams at a time.`);
    if (this.#taken >= inAll) throw new Problem('overloaded', `The gateway takes ${inAll} event streams at a time.`);
    this.#count(caller, 1);
    return () => this.#count(caller, -1);
  }

  #count(caller: string, change: number): void {
    const own = (this.#byCaller.get(caller) ?? 0) + change;
    if (own > 0) this.#byCaller.set(caller, own);
    else this.#byCaller.delete(caller);
    this.#taken += change;
  }
}
