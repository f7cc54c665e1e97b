import { formatCount } from '@tradewind/cli/index.ts';
import type { RowError } from './assemble-orders.ts';

/** The most row errors that the JSON report lists. */
const MOST_KEPT = 1_000;
/** The most row errors of one cause that are printed. */
const MOST_SAID = 20;

/** Prints row errors as they are found, and at the end how many more rows had the same cause. */
export class ErrorLog {
  /** The first thousand row errors. */
  readonly errors: RowError[] = [];
  readonly #said = new Map<string, { lines: number; more: number }>();
  readonly #say: (text: string) => void;

  constructor(say: (text: string) => void) {
    this.#say = say;
  }

  add(error: RowError): void {
    const { cause, line, reason, more = 0 } = error;
    const said = this.#said.get(cause) ?? { lines: 0, more: 0 };
    this.#said.set(cause, said);
    said.more += more;
    if (this.errors.length < MOST_KEPT) this.errors.push(error);
    if (said.lines === MOST_SAID) said.more += 1;
    else {
      said.lines += 1;
      this.#say(`line ${line}: ${reason}`);
    }
  }

  end(): void {
    for (const [cause, { more }] of this.#said)
      if (more > 0) this.#say(`and ${formatCount(more, 'more row')}: ${cause}`);
  }
}
