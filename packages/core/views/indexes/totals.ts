import type { FieldValue } from '../definition.ts';
import type { Change } from '../fold/changes.ts';
import { scopedKey, splitKey } from '../fold/scope.ts';
import { isFieldValue } from '../fold/terms.ts';
import type { TermRange, TotalChange } from '../store/port.ts';
import type { Grouping } from './indexes.ts';
import { toGroupable } from './order.ts';

/** The character that ends each piece of a group's term, and the one after it. */
const [END, AFTER_END] = ['\x01', '\x02'];
/** The piece for a field without a value, which sorts after all others. */
const MISSING = '~';

type Tally = Omit<TotalChange, 'key' | 'sums'> & { sums: bigint[] };

/** Works out what changed rows add to the totals of their groups. Groups that stay as they were are left out. */
export function totalChangesOf(rows: Change<string | undefined>[], groupings: Grouping[]): TotalChange[] {
  if (groupings.length === 0) return [];
  const tallies = new Map<string, Tally>();
  const add = (tenant: string | undefined, text: string, sign: 1 | -1) => {
    const row = JSON.parse(text) as Record<string, unknown>;
    for (const grouping of groupings) {
      const values = grouping.by.map(({ field }) => row[field]).map((value) => (isFieldValue(value) ? value : null));
      const key = scopedKey(tenant, prefixOf(grouping, values));
      const { count = 0, sums = [] } = tallies.get(key) ?? {};
      tallies.set(key, {
        fields: JSON.stringify(values),
        count: count + sign,
        sums: grouping.sum.map((field, at) => (sums[at] ?? 0n) + BigInt(sign * Number(row[field] ?? 0))),
      });
    }
  };
  for (const { key, before, after } of rows) {
    if (before !== undefined) add(splitKey(key).tenant, before, -1);
    if (after !== undefined) add(splitKey(key).tenant, after, 1);
  }
  return [...tallies]
    .filter(([, { count, sums }]) => count !== 0 || sums.some((sum) => sum !== 0n))
    .map(([key, tally]) => ({ ...tally, key, sums: tally.sums.map(String) }));
}

/** Returns the terms of the groups whose first fields have these values. */
export function groupRange(grouping: Grouping, values: FieldValue[]): TermRange {
  const from = prefixOf(grouping, values);
  return { from, to: from.slice(0, -1) + AFTER_END };
}

function prefixOf({ name, by }: Grouping, values: (FieldValue | null)[]): string {
  const pieces = by.slice(0, values.length).map(({ kind }, at) => {
    const value = values[at] ?? null;
    return value === null ? MISSING : toGroupable(kind, value);
  });
  return [name, ...pieces, ''].join(END);
}
