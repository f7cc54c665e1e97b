import type { SetAside } from '@tradewind/event-store/continuity/checkpoint.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { SKEW_MS } from '../log/by-time.ts';
import type { Publisher } from '../log/survey.ts';
import { isAhead, type GroupConsumer } from './consumer.ts';

/** When each topic was last filled again, in epoch milliseconds. */
export type Refills = Record<string, number>;

/** Every store has the refills of all topics, so that a restore of one database does not take that knowledge back. */
const refillsLevel = new TypedLevels<Refills>('refills', {});

export async function readRefills(publishers: Publisher[]): Promise<Refills> {
  const refills: Refills = {};
  for (const { store } of publishers)
    for (const [topic, at] of Object.entries((await refillsLevel.read(store)).data))
      refills[topic] = Math.max(at, refills[topic] ?? 0);
  return refills;
}

/** Notes that these topics were filled again. A restored store also gets back the earlier refills. */
export async function noteRefills(publishers: Publisher[], topics: string[], at: number): Promise<void> {
  const refills = await readRefills(publishers);
  for (const topic of topics) refills[topic] = Math.floor(at);
  if (Object.keys(refills).length > 0) for (const { store } of publishers) await refillsLevel.replace(store, refills);
}

/** Whether a consumer has offsets from before a refill. A refill deletes them, so a backup has brought them back. */
async function predatesRefill({ positions }: GroupConsumer, refills: Refills): Promise<boolean> {
  if (!positions || Object.keys(refills).length === 0) return false;
  const builtAt = (await positions.builtAt?.()) ?? Infinity;
  return (await positions.list()).some(({ topic, next }) => next > 0 && builtAt < (refills[topic] ?? 0));
}

/**
 * Whether a topic was filled again after the backup of this store, which only the other stores can tell. A service that was
 * added after a refill has no note of it either, but its bookmark and its first event are younger.
 */
export async function hasMissedRefill(publisher: Publisher, refills: Refills, aside?: SetAside): Promise<boolean> {
  const known = await readRefills([publisher]);
  const unknown = Object.entries(refills).filter(([topic, at]) => (known[topic] ?? 0) < at);
  if (unknown.length === 0) return false;
  const [first] = await publisher.store.readAll(0, 1);
  const since = Math.min(aside?.bookmark?.at ?? 0, first ? Date.parse(first.event.time) : Infinity);
  return unknown.some(([, at]) => since < at + SKEW_MS);
}

/** Lists the groups whose offsets are beyond the end of a partition, or from before a refill. */
export async function listAstray({
  publishers,
  consumers,
}: {
  publishers: Publisher[];
  consumers: GroupConsumer[];
}): Promise<string[]> {
  const refills = await readRefills(publishers);
  const astray: string[] = [];
  for (const each of consumers)
    if ((await isAhead(each)) || (await predatesRefill(each, refills))) astray.push(each.group);
  return astray;
}
