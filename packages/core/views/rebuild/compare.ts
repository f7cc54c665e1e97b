import { isDeepStrictEqual } from 'node:util';
import { describeKey } from '../fold/scope.ts';
import { compareKeys, type StoredRow } from '../store/port.ts';

/** The result of comparing two generations at the same log positions. */
export interface Comparison {
  equal: boolean;
  /** The number of rows in each generation. */
  live: number;
  candidate: number;
  /** The number of rows that differ, or that only one generation has. */
  differing: number;
  /** The keys of the first few differing rows. */
  examples: string[];
  /** How many parked or dropped events both generations lack, if any. */
  leftOut?: number;
}

const MAX_EXAMPLES = 5;

/**
 * Compares rows as they are stored. Both sides come in the order of their keys, so neither is kept in memory.
 * @param onRow awaited for each key; a rejection ends the comparison.
 * @param blank takes the personal values out of a row, since their ciphertext differs each time they are written.
 */
export async function compareRows(
  live: AsyncIterable<StoredRow>,
  candidate: AsyncIterable<StoredRow>,
  onRow: () => Promise<void>,
  blank = (row: string) => row,
): Promise<Comparison> {
  const result: Comparison = { equal: true, live: 0, candidate: 0, differing: 0, examples: [] };
  for await (const { key, left, right } of joinByKey(live, candidate)) {
    if (left !== undefined) result.live += 1;
    if (right !== undefined) result.candidate += 1;
    if (!isSameRow(left && blank(left), right && blank(right)) && (result.differing += 1) <= MAX_EXAMPLES)
      result.examples.push(describeKey(key));
    await onRow();
  }
  return { ...result, equal: result.differing === 0 };
}

/** Compares two rows regardless of the order of their JSON keys, which depends on the order of events. */
export function isSameRow(a: string | undefined, b: string | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && isDeepStrictEqual(JSON.parse(a), JSON.parse(b)));
}

async function* joinByKey(
  lefts: AsyncIterable<StoredRow>,
  rights: AsyncIterable<StoredRow>,
): AsyncIterable<{ key: string; left?: string; right?: string }> {
  const waiting: AsyncIterator<StoredRow, undefined> = rights[Symbol.asyncIterator]();
  const next = async () => (await waiting.next()).value;
  let right = await next();
  for await (const { key, row: left } of lefts) {
    for (; right && compareKeys(right.key, key) < 0; right = await next()) yield { key: right.key, right: right.row };
    if (right?.key !== key) yield { key, left };
    else {
      yield { key, left, right: right.row };
      right = await next();
    }
  }
  for (; right; right = await next()) yield { key: right.key, right: right.row };
}
