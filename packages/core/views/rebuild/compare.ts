import { isDeepStrictEqual } from 'node:util';
import type { FindTombstones } from '../../retention/expires-with.ts';
import { countEntriesOf, talliesOf } from '../appending/tallies.ts';
import { entriesByKey, termOfKey } from '../appending/terms.ts';
import { describeKey } from '../fold/scope.ts';
import type { Fold } from '../fold/step.ts';
import { compareKeys, type Digest, type Snapshot, type StoredRow } from '../store/port.ts';
import { withoutExpired } from './expired-rows.ts';

/** The result of comparing two generations at the same log positions. */
export interface Comparison {
  equal: boolean;
  /** The number of rows or entries in each generation. */
  live: number;
  candidate: number;
  /** The number of keys whose rows or entries differ, or that only one generation has. */
  differing: number;
  /** The keys of the first few differing rows. */
  examples: string[];
  /** How many parked or dropped events both generations lack, if any. */
  leftOut?: number;
}

const MAX_EXAMPLES = 5;

interface Snapshots {
  live: Snapshot;
  candidate: Snapshot;
}

interface ComparisonOptions {
  fold: Fold;
  /** Set if rows can expire. Those that have are left out on both sides. */
  findTombstones: FindTombstones | undefined;
  /** Gets the keys of the expired rows that the candidate has. */
  onExpired(this: void, keys: string[]): Promise<void>;
  /** Awaited again and again; a rejection ends the comparison. */
  onProgress(this: void): Promise<void>;
}

/** How the content of a generation is compared: as one row for each key, in a known order. */
interface Content {
  read(snapshot: Snapshot): AsyncIterable<StoredRow>;
  compareKeys(this: void, a: string, b: string): number;
  count(row: string): number;
  isSame(a: string, b: string): boolean;
}

/** Compares two generations by the store's digests. If those differ, it reads both key by key, and keeps neither in memory. */
export async function compareSnapshots(snapshots: Snapshots, options: ComparisonOptions): Promise<Comparison> {
  // The ciphertext of a personal value differs each time it is written, and so would the digests.
  if (options.fold.personal.length > 0) return compareByKey(snapshots, options);
  const live = await digestOf(snapshots.live, options);
  const candidate = await digestOf(snapshots.candidate, options);
  if (live.count !== candidate.count || live.sum !== candidate.sum) return compareByKey(snapshots, options);
  return { equal: true, live: live.count, candidate: candidate.count, differing: 0, examples: [] };
}

async function digestOf(snapshot: Snapshot, { fold, onProgress }: ComparisonOptions): Promise<Digest> {
  const total = { count: 0, sum: 0n };
  for await (const { count, sum } of snapshot.digests(fold.appendsTo === undefined ? 'rows' : 'entries')) {
    total.count += count;
    total.sum += sum;
    await onProgress();
  }
  return total;
}

async function compareByKey({ live, candidate }: Snapshots, options: ComparisonOptions): Promise<Comparison> {
  const { fold, findTombstones, onExpired, onProgress } = options;
  const content = contentOf(fold, onProgress);
  const rowsOf = (snapshot: Snapshot, onFound?: typeof onExpired) =>
    findTombstones ? withoutExpired(findTombstones, fold, content.read(snapshot), onFound) : content.read(snapshot);
  const result: Comparison = { equal: true, live: 0, candidate: 0, differing: 0, examples: [] };
  for await (const { key, left, right } of joinByKey(rowsOf(live), rowsOf(candidate, onExpired), content)) {
    if (left !== undefined) result.live += content.count(left);
    if (right !== undefined) result.candidate += content.count(right);
    if (left === undefined || right === undefined || !content.isSame(left, right)) {
      result.differing += 1;
      if (result.differing <= MAX_EXAMPLES) result.examples.push(describeKey(key));
    }
    await onProgress();
  }
  return { ...result, equal: result.differing === 0 };
}

function contentOf({ appendsTo: field, blank }: Fold, onProgress: () => Promise<void>): Content {
  if (field === undefined)
    return {
      read: (snapshot) => snapshot.rows(),
      compareKeys,
      count: () => 1,
      isSame: (a, b) => isSameRow(blank(a), blank(b)),
    };
  return {
    read: (snapshot) => talliesOf(withProgress(entriesByKey(field, snapshot), onProgress), blank),
    compareKeys: (a, b) => (a === b ? 0 : compareKeys(termOfKey(field, a), termOfKey(field, b))),
    count: countEntriesOf,
    isSame: (a, b) => a === b,
  };
}

/** The entries of one key may take longer to read than the builder's lease lasts. */
async function* withProgress(
  rows: AsyncIterable<StoredRow>,
  onProgress: () => Promise<void>,
): AsyncIterable<StoredRow> {
  for await (const row of rows) {
    yield row;
    await onProgress();
  }
}

/** Compares two rows regardless of the order of their JSON keys, which depends on the order of events. */
export function isSameRow(a: string | undefined, b: string | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && isDeepStrictEqual(JSON.parse(a), JSON.parse(b)));
}

async function* joinByKey(
  lefts: AsyncIterable<StoredRow>,
  rights: AsyncIterable<StoredRow>,
  order: Pick<Content, 'compareKeys'>,
): AsyncIterable<{ key: string; left?: string; right?: string }> {
  const waiting: AsyncIterator<StoredRow, undefined> = rights[Symbol.asyncIterator]();
  const next = async () => (await waiting.next()).value;
  let right = await next();
  for await (const { key, row: left } of lefts) {
    for (; right && order.compareKeys(right.key, key) < 0; right = await next())
      yield { key: right.key, right: right.row };
    if (right?.key !== key) yield { key, left };
    else {
      yield { key, left, right: right.row };
      right = await next();
    }
  }
  for (; right; right = await next()) yield { key: right.key, right: right.row };
}
