import { findReplacement } from '@tradewind/event-store/continuity/recovery.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { Publisher } from '../log/survey.ts';

/** The time of the last replacement of a database for which consumers were rewound. */
type Replacement = { at?: number | undefined };

const replacementLevel = new TypedLevels<Replacement>('replacement', {});

/** Returns when each database was replaced, in epoch milliseconds, unless a recovery has repaired since. */
export async function findNewReplacements(publishers: Publisher[]): Promise<Map<string, number>> {
  const found = new Map<string, number>();
  for (const { service, store } of publishers) {
    const at = await findReplacement(store);
    if (at !== undefined && (await replacementLevel.read(store)).data.at !== at) found.set(service, at);
  }
  return found;
}

/** Notes that the consumers are rewound for these replacements, as `findNewReplacements` returned them. */
export async function noteReplacements(publishers: Publisher[], replaced = new Map<string, number>()): Promise<void> {
  for (const { service, store } of publishers.filter((each) => replaced.has(each.service)))
    await replacementLevel.replace(store, { at: replaced.get(service) });
}
