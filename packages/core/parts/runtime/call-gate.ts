/** The right of one call to keep the other suspects of its process from beginning, or all other calls. */
export interface Closure {
  /** Resolves when the next of the other calls ends. */
  untilCallEnds(): Promise<void>;
  /** Lets other calls begin again. It must be called once. */
  open(at: number): void;
}

type Closed = { at: number; toAll: boolean; wake?: () => void };

/** The gate stays open for this long between two closures, so that the commands which it has turned away come back in between. */
const LEAST_OPEN_MS = 6_000;

/** Counts the calls of all workers of a process, and lets one call keep new ones from beginning. Times are monotonic. */
export class CallGate {
  readonly #calls = new Set<{ beganAt: number }>();
  #closed: Closed | undefined;
  #openedAt = -Infinity;

  /** When the gate was closed to all calls; undefined while ordinary ones may begin. */
  get closedAt(): number | undefined {
    return this.#closed?.toAll ? this.#closed.at : undefined;
  }

  /** When the youngest of the running calls began; undefined if none runs. */
  get lastBeganAt(): number | undefined {
    return [...this.#calls].at(-1)?.beganAt;
  }

  /** Counts a call, until the returned function is called. */
  count(beganAt: number): () => void {
    const call = { beganAt };
    this.#calls.add(call);
    return () => void (this.#calls.delete(call) && this.#closed?.wake?.());
  }

  /** @returns undefined if another call has closed the gate, or has only just opened it */
  close(at: number, toAll: boolean): Closure | undefined {
    if (this.#closed || (toAll && at - this.#openedAt < LEAST_OPEN_MS)) return undefined;
    const closed: Closed = (this.#closed = { at, toAll });
    return {
      untilCallEnds: () => new Promise((resolve) => (closed.wake = resolve)),
      open: (openedAt) => {
        this.#closed = undefined;
        if (toAll) this.#openedAt = openedAt;
      },
    };
  }
}
