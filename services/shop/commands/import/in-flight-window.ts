/** An order under way, as far as it holds credit. */
export interface Claim {
  account: string;
  amount: number;
  /** The most that the account's orders may hold together. */
  limit: number;
}

/**
 * Lets orders go only while fewer than `size` of them are unsettled: beyond that the platform would not get faster, and
 * sagas would wait longer than their steps may take. An order also waits for those that hold the credit that it needs.
 */
export class InFlightWindow {
  readonly #size: number;
  readonly #underWay = new Map<Promise<void>, Claim>();
  #wake: () => void = () => undefined;

  constructor(size: number) {
    this.#size = size;
  }

  /** Resolves when the next order may go. One caller waits at a time. */
  async admit(claim: Claim): Promise<void> {
    while (this.#underWay.size >= this.#size || this.#lacksCredit(claim))
      await new Promise<void>((resolve) => (this.#wake = resolve));
  }

  /** @param work settles the order, and never rejects */
  add(work: Promise<void>, claim: Claim): void {
    this.#underWay.set(work, claim);
    void work.then(() => {
      this.#underWay.delete(work);
      this.#wake();
    });
  }

  async drain(): Promise<void> {
    await Promise.all(this.#underWay.keys());
  }

  #lacksCredit({ account, amount, limit }: Claim): boolean {
    if (limit === Infinity) return false;
    const held = [...this.#underWay.values()].filter((each) => each.account === account);
    return held.length > 0 && held.reduce((sum, each) => sum + each.amount, amount) > limit;
  }
}
