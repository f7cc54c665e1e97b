import { formatCount } from '@tradewind/cli/index.ts';
import type { RowError } from './assemble-orders.ts';

/** In the JSON. */
const MOST_KEPT = 1_000;
/** Of one cause. */
const MOST_SAID = 20;

/** Says what is wrong with a row as it is met, and in the end how many more had the same against them. */
export class ErrorLog {
  /** The first thousand. */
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
