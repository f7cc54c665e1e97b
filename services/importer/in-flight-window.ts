/** The credit that an order in flight holds on its customer's account. */
export interface CreditHold {
  account: string;
  amount: number;
  /** The most that the account's orders may hold together. */
  limit: number;
}

/**
 * Limits the unsettled orders to `size`: more would not make the platform faster, and sagas would exceed their
 * timeouts. An order also waits for those that hold the credit that it needs.
 */
export class InFlightWindow {
  readonly #size: number;
  readonly #underWay = new Map<Promise<void>, CreditHold>();
  #wake: () => void = () => undefined;

  constructor(size: number) {
    this.#size = size;
  }

  /** Resolves when the next order may be placed. Only one caller may wait at a time. */
  async admit(claim: CreditHold): Promise<void> {
    while (this.#underWay.size >= this.#size || this.#lacksCredit(claim))
      await new Promise<void>((resolve) => (this.#wake = resolve));
  }

  /**
   * Adds an order to the window.
   * @param work resolves when the order has settled, and never rejects
   */
  add(work: Promise<void>, claim: CreditHold): void {
    this.#underWay.set(work, claim);
    void work.then(() => {
      this.#underWay.delete(work);
      this.#wake();
    });
  }

  async drain(): Promise<void> {
    await Promise.all(this.#underWay.keys());
  }

  #lacksCredit({ account, amount, limit }: CreditHold): boolean {
    if (limit === Infinity) return false;
    const held = [...this.#underWay.values()].filter((each) => each.account === account);
    return held.length > 0 && held.reduce((sum, each) => sum + each.amount, amount) > limit;
  }
}
