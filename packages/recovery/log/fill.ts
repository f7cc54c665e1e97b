import { readRefillMark, writeRefillMark } from '@tradewind/declaration/feed/refill-mark.ts';
import type { EventParts } from '@tradewind/event-store/outbox.ts';
import type { PartsOf } from '@tradewind/event-store/relay/publish.ts';
import { partitionForKey } from '@tradewind/log/partition.ts';
import { logErrors, type Message } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { storePages, type StoredEvent, type Watch } from './pages.ts';
import type { Publisher, TopicSurvey } from './survey.ts';

/** How many events after a page are searched for the stored parts of its last commit. */
const LOOK_AHEAD = 200;

/** Notes in a store that the offsets of its topic are about to change. It does nothing if a refill has begun already. */
export async function beginRefill({ store }: Publisher, now: number): Promise<void> {
  if ((await readRefillMark(store))?.done !== false) await writeRefillMark(store, { at: Math.floor(now), done: false });
}

/** Notes that a topic is whole, and that its consumers have their places in it. */
export async function endRefill({ store }: Publisher, now: number): Promise<void> {
  // The time changes again, since a reader may have got a cursor between an interrupted refill and this one.
  if ((await readRefillMark(store))?.done === false)
    await writeRefillMark(store, { at: Math.floor(now) + 1, done: true });
}

/**
 * Publishes what a topic lacks, in the order of the store and as the relay would. A partition that was written to after
 * the loss is emptied first, and gets all of its events. `beginRefill` comes first, and the service must not run meanwhile. After an interruption, a new
 * survey finds the place to go on from.
 * @returns the number of published records
 */
export async function fillTopic(
  { service, store, log, partsOf }: Publisher & { partsOf?: PartsOf | undefined },
  { damaged, partitions, newest }: TopicSurvey,
  watch: Watch,
): Promise<number> {
  const topic = topicOf(service);
  const { length: actual } = await log.ends(topic);
  if (actual < partitions)
    throw logErrors.error(
      'topic-differs',
      `${topic} has ${actual} partitions, and its keys need ${partitions}: add the others`,
    );
  const starts = new Map(damaged.map(({ partition, start }) => [partition, start]));
  const replaced = damaged.filter((each) => each.mustBeReplaced).map(({ partition }) => partition);
  const earlier = (await readRefillMark(store)) ?? { at: 0, done: false };
  // An interrupted publish may have left out derived events of a page whose stored events are all there.
  const position = Math.min(earlier.position ?? newest.position, ...[...starts.values()].map((start) => start - 1));
  const mark = { ...earlier, emptied: [...new Set([...(earlier.emptied ?? []), ...replaced])], position };
  await writeRefillMark(store, mark);
  for (const { partition, next } of await log.ends(topic))
    if (replaced.includes(partition)) await log.truncate(topic, partition, next);
  // The survey does not see derived events, so all of those since the first missing event are published.
  const isDue = ({ partitionkey, streamversion }: Envelope, place: number) => {
    const start = starts.get(partitionForKey(partitionkey, partitions));
    return streamversion === undefined || place >= (start ?? Infinity);
  };
  const parts = await store.defaultParts?.();
  let published = 0;
  let before: StoredEvent[] = [];
  for await (const page of storePages(store, { after: position, until: newest.position }, watch)) {
    const waiting = new Set((await store.scan('log', (page[0]?.position ?? 1) - 1, page.length)).map(({ id }) => id));
    const after = partsOf ? await store.readAll(page.at(-1)?.position ?? 0, LOOK_AHEAD) : [];
    const derive = createDerivation(topic, { partsOf, parts }, [...before, ...page, ...after]);
    const messages = page
      .filter((stored) => !waiting.has(stored.position))
      .flatMap((stored) => [stored.event, ...derive(stored)].filter((each) => isDue(each, stored.position)))
      .map((envelope): Message => ({ key: envelope.partitionkey, envelope }));
    if (messages.length > 0) await log.publish(topic, messages, { partitions });
    published += messages.length;
    before = page;
    await writeRefillMark(store, { ...mark, position: page.at(-1)?.position ?? position });
  }
  return published;
}

/**
 * Returns a function that derives events as the relay does. An outbox row said whether an event's parts were stored with
 * it, and is gone by now. So a part is left out if an event nearby has its type and its cause.
 */
function createDerivation(
  topic: string,
  { partsOf, parts }: { partsOf: PartsOf | undefined; parts: EventParts | undefined },
  nearby: StoredEvent[],
): (stored: StoredEvent) => Envelope[] {
  if (!partsOf) return () => [];
  const nameOf = ({ type, causationid, partitionkey }: Envelope) => `${type} ${causationid} ${partitionkey}`;
  const stored = new Set(nearby.map(({ event }) => nameOf(event)));
  return ({ position: id, event: envelope }) =>
    partsOf({ id, lane: 'log', topic, key: envelope.partitionkey, envelope, ...(parts && { parts }) }).filter(
      (part) => !stored.has(nameOf(part)),
    );
}
