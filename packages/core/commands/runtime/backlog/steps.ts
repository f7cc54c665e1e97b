import type { BacklogStep, NewRow } from '@tradewind/event-store/backlog.ts';
import type { StateChange } from './state.ts';

export type Changes = Pick<BacklogStep, 'remove' | 'putBack' | 'recheck' | 'hold' | 'add'> & {
  state?: StateChange;
  /** Rows that take the places of those in `remove`. */
  replace?: NewRow[];
};

/**
 * Makes the steps of one backlog one at a time, each with all that has changed meanwhile. So the busier a worker is, the fewer
 * statements each of its commands costs.
 */
export class Steps {
  readonly #step: (changes: Changes) => Promise<unknown>;
  #changes: Changes = {};
  #rows = new Map<string, NewRow>();
  #stored: PromiseWithResolvers<void> | undefined;
  #running: Promise<void> | undefined;
  #isWanted = false;

  constructor(step: (changes: Changes) => Promise<unknown>) {
    this.#step = step;
  }

  /** Whether a change waits for the next step. */
  get hasChanges(): boolean {
    return Object.keys(this.#changes).length > 0;
  }

  /** Makes changes that are tried again with each step, until one has stored them. */
  change(changes: Omit<Changes, 'add'>): void {
    this.keep(changes);
    void this.wake();
  }

  /** Leaves changes for the next step, and does not ask for one. */
  keep(changes: Omit<Changes, 'add'>): void {
    this.#changes = join(this.#changes, changes);
  }

  /** Adds rows, and resolves once they are stored. @throws as `stepBacklog`, and does not try again */
  add(rows: NewRow[]): Promise<void> {
    for (const row of rows) {
      const known = this.#rows.get(row.id) ?? row;
      this.#rows.set(row.id, { ...(row.sentAt < known.sentAt ? row : known), isHeld: row.isHeld || known.isHeld });
    }
    const { promise } = (this.#stored ??= Promise.withResolvers());
    void this.wake();
    return promise;
  }

  /** Asks for a step. It resolves when no further one is wanted. */
  wake(): Promise<void> {
    this.#isWanted = true;
    return (this.#running ??= this.#run());
  }

  async untilIdle(): Promise<void> {
    await this.#running;
  }

  async #run(): Promise<void> {
    // Calls that end together, as after a shared commit, get into one step.
    await Promise.resolve();
    while (this.#isWanted) {
      const [changes, add, stored] = [this.#changes, [...this.#rows.values()], this.#stored];
      [this.#changes, this.#rows, this.#stored, this.#isWanted] = [{}, new Map(), undefined, false];
      try {
        await this.#step(withRows(changes, add));
        stored?.resolve();
      } catch (error) {
        this.#changes = join(changes, this.#changes);
        stored?.reject(error);
      }
    }
    this.#running = undefined;
  }
}

/** A step adds each id once. */
function withRows({ replace = [], ...changes }: Changes, rows: NewRow[]): Changes {
  const add = [...new Map([...rows, ...replace].map((row) => [row.id, row])).values()];
  return add.length > 0 ? { ...changes, add } : changes;
}

function join(earlier: Changes, later: Changes): Changes {
  const joined = { ...earlier, ...later };
  for (const list of ['remove', 'putBack', 'recheck', 'hold', 'replace'] as const)
    if (earlier[list] && later[list]) Object.assign(joined, { [list]: [...earlier[list], ...later[list]] });
  return earlier.state ? { ...joined, state: { ...earlier.state, ...later.state } } : joined;
}
