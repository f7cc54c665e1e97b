import { call, usePolled, type Polled } from 'tradewind/console';

export interface Page<Item> {
  items: Item[];
  nextCursor?: string;
}

type Query = Record<string, string | undefined>;

/** Fetches one page of a list. Empty values of the query are left out. */
export function readPage<Item>(path: string, query: Query): Promise<Page<Item>> {
  const given = Object.entries(query).flatMap(([name, value]) => (value ? [[name, value]] : []));
  return call('GET', `${path}?${new URLSearchParams(given).toString()}`);
}

/** A hook that polls one page of a list. */
export function usePage<Item>(path: string, query: Query): Polled<Page<Item>> {
  return usePolled(() => readPage<Item>(path, { ...query, limit: '12' }), 2_000, JSON.stringify([path, query]));
}
