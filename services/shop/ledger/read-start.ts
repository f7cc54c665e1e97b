/** How much later than its timestamp an event may be committed, with the difference between two machines' clocks. */
const MARGIN_MS = 30_000;

/** When the ledger began to read. */
export class ReadStart {
  readonly #began: number;

  constructor(began: number) {
    this.#began = began;
  }

  /** Whether something with this timestamp was certainly committed when the ledger began to read. */
  isAfter(at: number): boolean {
    return at < this.#began - MARGIN_MS;
  }
}
