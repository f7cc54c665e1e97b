import { keyIdOf, type KeyName } from '../cipher.ts';
import type { KeyIds } from './port.ts';

const PAGE_SIZE = 1_000;

/** Finds the keys that a store lacks, although their people were not erased. */
export async function* missingKeys(store: KeyIds, wanted: Iterable<KeyName>): AsyncIterable<KeyName> {
  for (const page of pagesOf(wanted)) {
    const found = await store.findIds(page.map(({ subject }) => subject));
    yield* page.filter(({ subject, key }) => {
      const ids = found.get(subject) ?? [];
      return ids !== 'erased' && !ids.includes(key);
    });
  }
}

function* pagesOf<Item>(items: Iterable<Item>): Iterable<Item[]> {
  const page: Item[] = [];
  for (const item of items) if (page.push(item) === PAGE_SIZE) yield page.splice(0);
  if (page.length > 0) yield page;
}

/** Replaces the secrets in a result of `KeyStore.find` by their ids. */
export function toIds(found: Map<string, string[] | 'erased'>): Map<string, string[] | 'erased'> {
  return new Map([...found].map(([subject, each]) => [subject, each === 'erased' ? each : each.map(keyIdOf)]));
}
