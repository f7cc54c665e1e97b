import { readableId } from '@tradewind/messages/readable-id.ts';
import { useMemo } from 'preact/hooks';
import { usePolled } from 'tradewind/console';
import { readPage } from './paging.ts';

/** A list of the API that is ordered by id, and has no search of its own. */
export interface Catalogue<Item> {
  path: string;
  idOf(item: Item): string;
  /** How many matches are offered. */
  most: number;
}

export interface Search<Item> {
  /** The matching items. One whose id equals the text comes first. */
  matches: Item[];
  /** The number of items that were examined. */
  seen: number;
  state: 'searching' | 'whole' | 'more';
}

/** A search shows its progress after this many pages. */
const PAGES_A_ROUND = 5;
const TYPING_MS = 150;

/**
 * Finds the items that have all words of the text in their name or id, by reading the list page by page. A failed read
 * is retried from the same page. A finished search is repeated, and its result stays until the repeat has finished.
 */
export function useSearch<Item extends { name: string }>(catalogue: Catalogue<Item>, text: string) {
  const advance = useMemo(() => createSearch(catalogue, text), [text]);
  const { value, error } = usePolled(advance, ({ pauseMs }) => pauseMs, advance);
  return { search: value?.shown, error };
}

function createSearch<Item extends { name: string }>({ path, idOf, most }: Catalogue<Item>, text: string) {
  const words = fold(text).split(/\s+/);
  const isExact = (item: Item) => [idOf(item), readableId(idOf(item))].includes(text.trim());
  const isMatch = (item: Item) => {
    const known = fold(`${item.name} ${idOf(item)} ${readableId(idOf(item))}`);
    return words.every((word) => known.includes(word));
  };
  let running: (Search<Item> & { cursor?: string | undefined }) | undefined;
  let ended: Search<Item> | undefined;
  const paused = new Promise((resolve) => setTimeout(resolve, text === '' ? 0 : TYPING_MS));

  const readNext = async ({
    matches,
    seen,
    cursor,
  }: NonNullable<typeof running>): Promise<NonNullable<typeof running>> => {
    const { items, nextCursor } = await readPage<Item>(path, { limit: '100', cursor });
    const all = [...matches, ...items.filter(isMatch)].sort((one, other) => +isExact(other) - +isExact(one));
    // Even with enough matches, the search goes on until it finds an item whose id equals the text.
    const isEnough = all.length > most && (text.trim() === '' || all.some(isExact));
    const state = nextCursor !== undefined && !isEnough ? 'searching' : all.length > most ? 'more' : 'whole';
    return { matches: all.slice(0, most + 1), seen: seen + items.length, state, cursor: nextCursor };
  };

  return async (): Promise<{ shown: Search<Item>; pauseMs: number }> => {
    await paused;
    let now = running ?? { matches: [], seen: 0, state: 'searching' };
    for (let page = 0; page < PAGES_A_ROUND && now.state === 'searching'; page += 1)
      running = now = await readNext(now);
    const shown = { ...now, matches: now.matches.slice(0, most) };
    if (now.state === 'searching') return { shown: ended ?? shown, pauseMs: 0 };
    [running, ended] = [undefined, shown];
    // The longer the list, the less often it is read.
    return { shown, pauseMs: 3_000 + 5 * now.seen };
  };
}

/** Normalises a text for searching, without case and accents. */
function fold(text: string): string {
  return text
    .normalize('NFKD')
    .replaceAll(/[\u0300-\u036f]/g, '')
    .toLowerCase();
}
