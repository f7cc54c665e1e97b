import { inTenant } from '@tradewind/chassis/tenant.ts';
import type { Personal } from '../../privacy/personal-data.ts';
import { foldIntents, type Folded, type Intent, type Known } from '../fold/changes.ts';
import type { Fold } from '../fold/fold.ts';
import { splitKey } from '../fold/scope.ts';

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
  const convert = async (verb: 'seal' | 'open', rows: [key: string, row: string][]) => {
    const all = new Map<string, string>();
    for (const [tenant, own] of Map.groupBy(rows, ([key]) => splitKey(key).tenant)) {
      const texts = own.map(([, row]) => row);
      const converted = await inTenant(tenant, () => personal.rows(verb, fields, texts));
      own.forEach(([key, row], at) => all.set(key, converted[at] ?? row));
    }
    return all;
  };
  const folded = foldIntents(intents, { ...stored, rows: await convert('open', [...stored.rows]) });
  const sealed = await convert(
    'seal',
    folded.rows.flatMap(({ key, after }) => (after === undefined ? [] : [[key, after]])),
  );
  return {
    ...folded,
    rows: folded.rows.map(({ key }) => ({ key, before: stored.rows.get(key), after: sealed.get(key) })),
  };
}
