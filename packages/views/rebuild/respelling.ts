import { MAX_TERMS } from '../consumer/writer.ts';
import { allTermsOf, SPELLED } from '../indexes/entries.ts';
import type { RunningView } from '../running-view.ts';
import type { Changes, StoredRow } from '../store/port.ts';
import type { Generations } from './generations.ts';

const PAGE_SIZE = 2_000;
/** A commit locks its rows against the consumer, so it has few. */
const ROWS_PER_COMMIT = 50;
const SHORTEST_WAIT_MS = 15_000;
const LONGEST_WAIT_MS = 7 * 86_400_000;

/**
 * Adds the terms of `spellingsOf` to the live rows that release 0.4.0 has written, and changes no row. It looks again
 * ever more rarely, since processes of that release may still write rows in a rolling deployment. All processes share that pace.
 */
export class Respelling {
  readonly #running: RunningView;

  constructor(running: RunningView) {
    this.#running = running;
  }

  async runIfDue({ live, spelled, respelled }: Generations, signal: AbortSignal): Promise<void> {
    const { view, catalogues, runtime } = this.#running;
    if (live === undefined || view.indexes.search.length === 0) return;
    const { at, waitMs } = spelled && respelled?.live === live ? respelled : { at: -Infinity, waitMs: 0 };
    if (Math.abs(runtime.clock.now() - at) < waitMs) return;
    const changed = await this.#walk(live, signal);
    if (changed === undefined) return;
    const longer = Math.min(Math.max(4 * waitMs, SHORTEST_WAIT_MS), LONGEST_WAIT_MS);
    const last = { live, at: runtime.clock.now(), waitMs: changed > 0 ? SHORTEST_WAIT_MS : longer };
    await catalogues.change((is) => (is.live === live ? { ...is, spelled: true, respelled: last } : is));
  }

  /** @returns how many rows lacked the terms; undefined if the walk was stopped, or the generation was closed. */
  async #walk(live: string, signal: AbortSignal): Promise<number | undefined> {
    let [changed, after] = [0, undefined as string | undefined];
    while (!signal.aborted) {
      const page = await this.#running.store.findWithout(live, { term: SPELLED, after, limit: PAGE_SIZE });
      const result = await this.#commit(live, page.rows, signal);
      if (result === 'stopped') break;
      changed += page.rows.length;
      if (result === 'conflict') continue;
      if (page.last === undefined) return changed;
      after = page.last;
    }
    return undefined;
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
