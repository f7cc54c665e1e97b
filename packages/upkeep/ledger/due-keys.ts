import type { KeptTable } from './tables.ts';

/**
 * Lists, in batches, the keys that this check must judge: those that changed, or that the last check left open. A
 * continued check can so query a database for just those keys.
 */
export async function* dueKeys(table: Pick<KeptTable<unknown>, 'due'>, size: number): AsyncIterable<string[]> {
  let keys: string[] = [];
  for await (const [key] of table.due())
    if (keys.push(key) === size) {
      yield keys;
      keys = [];
    }
  if (keys.length > 0) yield keys;
}
