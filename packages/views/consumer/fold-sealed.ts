import type { Personal } from '@tradewind/privacy/personal-data.ts';
import { foldIntents, type Folded, type Intent, type Known } from '../fold/changes.ts';
import type { Fold } from '../fold/fold.ts';

/**
 * Works like `foldIntents` for rows with personal fields: handlers see those fields decrypted, and the resulting
 * changes have them encrypted.
 */
export async function foldSealed(
  intents: readonly (Intent | undefined)[],
  stored: Known,
  { personal: fields }: Fold,
  personal: Pick<Personal, 'rows'>,
): Promise<Folded> {
  const convert = async (verb: 'seal' | 'open', rows: [key: string, row: string][]) => {
    const converted = await personal.rows(
      verb,
      fields,
      rows.map(([, row]) => row),
    );
    return new Map(rows.map(([key, row], at) => [key, converted[at] ?? row]));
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
