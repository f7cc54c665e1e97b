import type { Call, Operation, Policy } from './policy.ts';

export interface RetryBudgetOptions {
  /** The fraction of a retry that each call earns. Default 0.2, so a total outage raises the load by only a fifth. */
  share?: number;
  /**
   * The most retries that can be spent at once, as for the calls that a server had in flight when it died. Default 50.
   */
  reserve?: number;
}

export type RetryBudgetState = { status: 'available'; retries: number } | { status: 'spent' };

/**
 * Limits retries to a share of the calls, to prevent a retry storm. A budget that several policies share goes before
 * them in `compose`, so that it counts each call once.
 */
export class RetryBudget implements Policy {
  readonly #share: number;
  readonly #reserve: number;
  #balance: number;

  constructor({ share = 0.2, reserve = 50 }: RetryBudgetOptions = {}) {
    this.#share = share;
    this.#reserve = reserve;
    this.#balance = reserve;
  }

  get state(): RetryBudgetState {
    return this.#balance < 1 ? { status: 'spent' } : { status: 'available', retries: Math.floor(this.#balance) };
  }

  run<T>(operation: Operation<T>, call: Call): Promise<T> {
    this.earn();
    return operation(call);
  }

  /** Adds one call's share to the budget. Retries earn nothing. */
  earn(): void {
    this.#balance = Math.min(this.#reserve, this.#balance + this.#share);
  }

  /**
   * Spends one retry.
   * @returns false if none was left
   */
  spend(): boolean {
    if (this.#balance < 1) return false;
    this.#balance -= 1;
    return true;
  }
}
