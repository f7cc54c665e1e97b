import { inTenant } from '@tradewind/chassis/tenant.ts';
import type { Personal } from '../../privacy/personal-data.ts';
import { foldIntents, type Folded, type Intent, type Known } from '../fold/changes.ts';
import type { Fold } from '../fold/fold.ts';
import { splitKey } from '../fold/scope.ts';

type KeyedRow = [key: string, row: string];

/**
 * Works like `foldIntents` for rows with personal fields: handlers see those fields decrypted, and the resulting
 * changes have them encrypted. The rows of a tenant are converted for that tenant.
 */
export async function foldSealed(
  intents: readonly (Intent | undefined)[],
  stored: Known,
  { personal: fields }: Fold,
  personal: Pick<Personal, 'rows'>,
): Promise<Folded> {
  const convert = async (verb: 'seal' | 'open', rows: KeyedRow[]) => {
    const all: KeyedRow[] = [];
    for (const [tenant, own] of Map.groupBy(rows, ([key]) => splitKey(key).tenant)) {
      const texts = own.map(([, row]) => row);
      const converted = await inTenant(tenant, () => personal.rows(verb, fields, texts));
      own.forEach(([key, row], at) => all.push([key, converted[at] ?? row]));
    }
    return all;
  };
  const folded = foldIntents(intents, { ...stored, rows: new Map(await convert('open', [...stored.rows])) });
  if (folded.entries) {
    const clear = folded.entries.added.map(({ key, row }): KeyedRow => [key, row]);
    const added = (await convert('seal', clear)).map(([key, row]) => ({ key, row }));
    return { ...folded, entries: { ...folded.entries, added } };
  }
  const changed = folded.rows.flatMap(({ key, after }): KeyedRow[] => (after === undefined ? [] : [[key, after]]));
  const sealed = new Map(await convert('seal', changed));
  return {
    ...folded,
    rows: folded.rows.map(({ key }) => ({ key, before: stored.rows.get(key), after: sealed.get(key) })),
  };
}
