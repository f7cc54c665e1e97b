import { MAX_TERMS } from '../consumer/writer.ts';
import { allTermsOf, SPELLED } from '../indexes/entries.ts';
import type { RunningView } from '../running-view.ts';
import type { Changes, StoredRow } from '../store/port.ts';
import type { Generations } from './generations.ts';

const PAGE_SIZE = 2_000;
/** A commit locks its rows against the consumer, so it has few. */
const ROWS_PER_COMMIT = 50;

/** Adds the terms of `spellingsOf` to live rows that were stored without them, in one pass, and changes no row. */
export class Respelling {
  readonly #running: RunningView;

  constructor(running: RunningView) {
    this.#running = running;
  }

  async runIfDue({ live, spelled, respelled }: Generations, signal: AbortSignal): Promise<void> {
    const { view, catalogues } = this.#running;
    if (live === undefined || view.indexes.search.length === 0 || (spelled && !respelled)) return;
    if (await this.#walk(live, signal))
      await catalogues.change((is) => (is.live === live ? { ...is, spelled: true, respelled: undefined } : is));
  }

  /** @returns false if the walk was stopped, or the generation was closed. */
  async #walk(live: string, signal: AbortSignal): Promise<boolean> {
    for (let after: string | undefined; !signal.aborted;) {
      const page = await this.#running.store.findWithout(live, { term: SPELLED, after, limit: PAGE_SIZE });
      const result = await this.#commit(live, page.rows, signal);
      if (result === 'stopped') break;
      if (result === 'conflict') continue;
      if (page.last === undefined) return true;
      after = page.last;
    }
    return false;
  }

  /** @returns `conflict` if a consumer has changed a row meanwhile, so that the page must be read again. */
  async #commit(generation: string, found: StoredRow[], signal: AbortSignal): Promise<'done' | 'conflict' | 'stopped'> {
    const { view, store } = this.#running;
    const target = { view: view.storedAs, version: view.version, generation, isLive: true };
    for (const rows of inCommits(found, view)) {
      const result = signal.aborted ? 'closed' : await store.commit(target, { positions: [], streams: [], rows });
      if (result !== 'committed') return result === 'conflict' ? result : 'stopped';
    }
    return 'done';
  }
}

/** Gives each row its terms, and groups the rows for commits. */
function* inCommits(found: StoredRow[], view: RunningView['view']): Iterable<Changes['rows']> {
  let [rows, terms] = [[] as Changes['rows'], 0];
  for (const { key, row } of found) {
    const change = { key, before: row, after: row, terms: allTermsOf(row, view) };
    rows.push(change);
    terms += change.terms.length;
    if (rows.length < ROWS_PER_COMMIT && terms < MAX_TERMS) continue;
    yield rows;
    [rows, terms] = [[], 0];
  }
  if (rows.length > 0) yield rows;
}
