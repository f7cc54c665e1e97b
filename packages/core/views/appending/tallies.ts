import { hash } from 'node:crypto';
import type { Fold } from '../fold/step.ts';
import type { StoredRow } from '../store/port.ts';

// Two folds of one log give a key the same entries, but in other packs, and those of different streams in another order. So a
// rebuild and the ledger compare each key's tally, which is a small row that depends on neither.

interface Tally {
  entries: number;
  /** The sum of the hashes of the entries. */
  digest: number;
}

const NOTHING: Tally = { entries: 0, digest: 0 };
const HASH_BYTES = 6;

/**
 * Returns a tally for each key of some entries. The entries of a key must come together.
 * @param blank takes the personal values out of an entry, since their ciphertext differs each time they are written.
 */
export async function* talliesOf(entries: AsyncIterable<StoredRow>, blank: Fold['blank']): AsyncIterable<StoredRow> {
  let current: { key: string; tally: Tally } | undefined;
  for await (const { key, row } of entries) {
    if (current && current.key !== key) yield { key: current.key, row: JSON.stringify(current.tally) };
    current = { key, tally: add(current?.key === key ? current.tally : NOTHING, blank(row)) };
  }
  if (current) yield { key: current.key, row: JSON.stringify(current.tally) };
}

export function countEntriesOf(tally: string): number {
  return (JSON.parse(tally) as Tally).entries;
}

/** Turns the fold of a view that appends into one whose rows are the tallies of its keys. It needs no decryption key. */
export function toTallyFold({ withoutKeys }: Fold): Fold {
  const tallying: Fold = {
    ...withoutKeys,
    appendsTo: undefined,
    personal: [],
    blank: (row) => row,
    stepOf(envelope) {
      const step = withoutKeys.stepOf(envelope);
      return (
        step && {
          key: step.key,
          apply(before) {
            const entry = step.apply(undefined);
            if (entry === undefined) return before;
            return JSON.stringify(add(before === undefined ? NOTHING : (JSON.parse(before) as Tally), entry));
          },
        }
      );
    },
    get withoutKeys() {
      return tallying;
    },
  };
  return tallying;
}

function add({ entries, digest }: Tally, entry: string): Tally {
  const own = hash('sha1', JSON.stringify(JSON.parse(entry), sortFields), 'buffer').readUIntBE(0, HASH_BYTES);
  return { entries: entries + 1, digest: (digest + own) % 2 ** (8 * HASH_BYTES) };
}

function sortFields(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
