import type { Clock } from '@tradewind/chassis/clock.ts';

interface Closable {
  close(): Promise<void>;
}

/** Wait before reconnecting to a server that refused the connection or did not answer. */
const OPEN_AGAIN_AFTER_MS = 2_000;

/** A connection that is opened on first use, and opened again some time after a failure. */
export class OpenedLate<Connection extends Closable> {
  readonly #open: () => Promise<Connection>;
  readonly #clock: Clock;
  #connection: Promise<Connection> | undefined;
  #failedAt: number | undefined;

  constructor(open: () => Promise<Connection>, clock: Clock) {
    this.#open = open;
    this.#clock = clock;
  }

  /**
   * Returns the connection.
   * @throws the error of the last attempt to open it
   */
  get(): Promise<Connection> {
    if (this.#failedAt !== undefined && this.#clock.elapsed() - this.#failedAt >= OPEN_AGAIN_AFTER_MS) {
      this.#failedAt = undefined;
      this.#connection = undefined;
    }
    if (!this.#connection) {
      this.#connection = this.#open();
      this.#connection.catch(() => (this.#failedAt = this.#clock.elapsed()));
    }
    return this.#connection;
  }

  async close(): Promise<void> {
    const connection = await this.#connection?.catch(() => undefined);
    await connection?.close();
  }
}
