import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { hasPreparingFunction } from './session-state.ts';

const PERIOD_MS = 500;
const VALID_MS = 1_000;
/** The database is asked only in a period with this many transactions, for which that saves more than it costs. */
const BUSY = 20;

/**
 * Knows for a second at a time that no function of the database prepares a statement. A transaction then needs no search for
 * prepared statements, which is a third of the server's work for a short one. One that a new function prepares within that
 * second is dropped by a later transaction.
 */
export class PreparingFunctions {
  readonly #connection: Connection;
  #period = { endsAt: 0, transactions: 0 };
  #noneUntil = 0;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Counts a transaction that begins. */
  count(): void {
    const now = performance.now();
    if (now >= this.#period.endsAt) this.#period = { endsAt: now + PERIOD_MS, transactions: 0 };
    this.#period.transactions += 1;
    if (this.#period.transactions !== BUSY) return;
    hasPreparingFunction(this.#connection).then(
      (exists) => (this.#noneUntil = exists ? 0 : now + VALID_MS),
      () => (this.#noneUntil = 0),
    );
  }

  mayExist(): boolean {
    return performance.now() >= this.#noneUntil;
  }
}
