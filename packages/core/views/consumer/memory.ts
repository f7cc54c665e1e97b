import { Cache, CacheBudget } from '@tradewind/chassis/bytes/cache.ts';
import type { Folded, Intent, Known } from '../fold/changes.ts';
import type { Kept } from '../fold/kept-events.ts';

/** The most memory for the rows and streams that a writer keeps. */
const MAX_BYTES = 3_000_000;
/** After a wrong guess, up to this many batches are loaded from the store. */
const MAX_PAUSE = 1_024;

/** The rows and streams of a batch. */
export interface Names {
  keys: string[];
  streams: string[];
}

/** What a batch is assumed to begin with, and what must still be loaded. */
export interface Guess {
  known: Known;
  assumed: Names;
  missing: Names | undefined;
}

/**
 * Remembers what a writer has last committed, so that its next batch needs no load. Another process may have changed that
 * since. A commit applies a change only if the stored value is the one before, so a guess is safe if the batch changes all
 * that it assumes.
 */
export class WriterMemory {
  readonly #budget = new CacheBudget(MAX_BYTES);
  readonly #rows = new Cache<string | undefined>(this.#budget);
  readonly #streams = new Cache<number>(this.#budget);
  readonly #kept = new Cache<Kept | undefined>(this.#budget);
  #pause = 1;
  #pausedFor = 0;

  /** A stream at its first event is assumed to be new. While no stream needs a load, so are the rows that are not kept. */
  guess(intents: readonly (Intent | undefined)[], wanted: Names): Guess | undefined {
    if (this.#pausedFor > 0) return void (this.#pausedFor -= 1);
    const begun = new Set(intents.flatMap((each) => (each?.version === 1 ? each.stream : [])));
    const [rows, streams] = [this.#rows, this.#streams];
    const known: Known = {
      rows: pick(rows, wanted.keys),
      streams: pick(streams, wanted.streams),
      kept: pick(
        this.#kept,
        wanted.keys.filter((key) => rows.has(key)),
      ),
    };
    if (wanted.streams.every((each) => streams.has(each) || begun.has(each)))
      return { known, assumed: wanted, missing: undefined };
    const select = (isKept: boolean): Names => ({
      keys: wanted.keys.filter((key) => rows.has(key) === isKept),
      streams: wanted.streams.filter((stream) => streams.has(stream) === isKept),
    });
    const assumed = select(true);
    return assumed.keys.length + assumed.streams.length > 0 ? { known, assumed, missing: select(false) } : undefined;
  }

  /** Notes whether a guess has led to a commit. A view whose guesses are often wrong makes few of them. */
  judge(wasRight: boolean): void {
    if (!wasRight) this.#pausedFor = this.#pause;
    this.#pause = wasRight ? Math.max(1, this.#pause - 1) : Math.min(2 * this.#pause, MAX_PAUSE);
  }

  /** Remembers a committed batch. @param before what it was folded on */
  keep(wanted: Names, before: Known, { rows, streams, kept }: Folded): void {
    for (const key of wanted.keys) this.#rows.set(key, before.rows.get(key));
    for (const stream of wanted.streams) this.#streams.set(stream, before.streams.get(stream) ?? 0);
    for (const { key, after } of rows) this.#rows.set(key, after);
    for (const { key, after } of streams) this.#streams.set(key, after);
    this.#keepHeads(wanted.keys, before, kept);
  }

  #keepHeads(keys: string[], before: Known, kept: Folded['kept']): void {
    const heads = new Map(kept.map(({ key, after }) => [key, after]));
    for (const key of keys) {
      const head = heads.has(key) ? heads.get(key) : before.kept?.get(key)?.head;
      if (head) this.#kept.set(key, { head });
      else this.#kept.delete(key);
    }
  }
}

/** Whether the commit of a folded batch would check all that was assumed. */
export function checksAll({ keys, streams }: Names, folded: Folded): boolean {
  const rows = new Set([...folded.rows, ...folded.kept.filter(({ isRowless }) => isRowless)].map(({ key }) => key));
  const moved = new Set(folded.streams.map(({ key }) => key));
  return !('error' in folded) && keys.every((key) => rows.has(key)) && streams.every((each) => moved.has(each));
}

function pick<Value>(values: Pick<Cache<Value | undefined>, 'get'>, keys: string[]): Map<string, Value> {
  const picked = new Map<string, Value>();
  for (const key of keys) {
    const value = values.get(key);
    if (value !== undefined) picked.set(key, value);
  }
  return picked;
}
