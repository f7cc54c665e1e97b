import { findReplacement } from '@tradewind/event-store/continuity/recovery.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Publisher } from '../log/survey.ts';

/** The level that holds the time of the last replacement of a database for which consumers were rewound. */
const LEVEL = 'recovery:replacement';

/** Returns when each database was replaced, in epoch milliseconds, unless a recovery has repaired since. */
export async function findNewReplacements(publishers: Publisher[]): Promise<Map<string, number>> {
  const found = new Map<string, number>();
  for (const { service, store } of publishers) {
    const at = await findReplacement(store);
    if (at !== undefined && asRecord((await store.findLevels([LEVEL]))[0]?.data).at !== at) found.set(service, at);
  }
  return found;
}

/** Notes that the consumers are rewound for these replacements, as `findNewReplacements` returned them. */
export async function noteReplacements(publishers: Publisher[], replaced = new Map<string, number>()): Promise<void> {
  for (const { service, store } of publishers.filter((each) => replaced.has(each.service))) {
    const [level] = await store.findLevels([LEVEL]);
    const data = { at: replaced.get(service) };
    await store.append([], { levels: [{ name: LEVEL, expected: level?.revision ?? 0, data }] });
  }
}
