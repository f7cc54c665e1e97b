import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import { isStorableText } from '@tradewind/messages/storable-text.ts';
import type { KeyStore, PersonalKey } from '../port.ts';

/** The most people in a batch of several calls. */
const MAX_PEOPLE = 1_000;

/**
 * Lets concurrent requests share the lookups and the durable writes of a key store. A call never joins a batch that has
 * begun, so a lookup sees each key and each erasure that was stored before it.
 */
export function withBatches(store: KeyStore): KeyStore {
  const size = { weigh: (items: unknown[]) => items.length, maxWeight: MAX_PEOPLE };
  const lookups = new Batcher({
    ...size,
    async send(calls: string[][]) {
      const found = await store.find([...new Set(calls.flat())]);
      return calls.map((subjects) => pick(found, subjects));
    },
  });
  const additions = new Batcher<PersonalKey[], void>({
    ...size,
    send: (calls) => store.add(calls.flat()).then(() => []),
  });
  return {
    ...store,
    // PostgreSQL refuses a statement with such a text, which must not fail the other calls.
    find: (subjects) => (subjects.every(isStorableText) ? lookups.add(subjects) : store.find(subjects)),
    add: (keys) => additions.add(keys),
  };
}

function pick<Value>(all: Map<string, Value>, keys: string[]): Map<string, Value> {
  const picked = new Map<string, Value>();
  for (const key of keys) {
    const value = all.get(key);
    if (value !== undefined) picked.set(key, value);
  }
  return picked;
}
