import type { StateTable } from './tables.ts';

/** The most breaches that can be acknowledged at one time. */
export const MAX_ACKNOWLEDGED = 50_000;
/** The number of breaches of an invariant that a result names. */
export const NAMED = 10;

export interface Breach {
  subject: string;
  detail: string;
  /** What distinguishes this breach from others with the same subject, for acknowledgements. Default: `detail`. */
  identity?: string;
}

/** Counts breaches, and lists as many as may be needed to find the first few that are not acknowledged. */
export class Breaches {
  count = 0;
  readonly #listed: StateTable<Breach>;

  /** @param table where the breaches are listed. Default: in memory. */
  constructor(table: StateTable<Breach> = new Map()) {
    this.#listed = table;
  }

  /**
   * Records a breach.
   * @param subject the stream, key or id that is wrong.
   * @param identity the text that identifies the breach for an acknowledgement, instead of `detail`. Give it if the
   * detail has figures that change in ordinary use, or if the detail stays the same when the breach gets worse.
   */
  add(subject: string, detail: string, identity?: string): void {
    if (this.count < MAX_ACKNOWLEDGED + NAMED)
      this.#listed.set(String(this.count), { subject, detail, ...(identity !== undefined && { identity }) });
    this.count += 1;
  }

  *listed(): Iterable<Breach> {
    for (const [, breach] of this.#listed.entries()) yield breach;
  }
}
