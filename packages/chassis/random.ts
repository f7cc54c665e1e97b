/** Port for randomness: the system's in real topologies, seeded in the simulation. */
export interface Random {
  /** Returns a number that is at least 0 and less than 1. */
  next(): number;
  /** Returns a new UUID. Later ids sort after earlier ones, if the adapter supports it. */
  id(): string;
  /**
   * Returns random bytes for a key or a nonce, unpredictable outside the simulation. Only the encryption of personal
   * data and the secrets of routes need this method.
   */
  bytes?(count: number): Uint8Array;
}
