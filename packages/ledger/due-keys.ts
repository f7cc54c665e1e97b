import type { KeptTable } from './tables.ts';

/** Lists the keys that are due in batches, so that a continued check can ask a database for just those. */
export async function* dueKeys(table: Pick<KeptTable<unknown>, 'due'>, size: number): AsyncIterable<string[]> {
  let keys: string[] = [];
  for await (const [key] of table.due())
    if (keys.push(key) === size) {
      yield keys;
      keys = [];
    }
  if (keys.length > 0) yield keys;
}
