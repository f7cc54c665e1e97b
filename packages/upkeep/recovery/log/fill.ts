import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { refillLevel, type RefillMark } from '@tradewind/core/feed/refill-mark.ts';
import type { EventParts } from '@tradewind/event-store/outbox.ts';
import { isRefused, publishToLog, type PartsOf } from '@tradewind/event-store/relay/publish.ts';
import { partitionForKey } from '@tradewind/log/partition.ts';
import { logErrors, type Message } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { outboxPages, storePages, type StoredEvent, type Watch } from './pages.ts';
import { announceRaise } from './raise.ts';
import type { Publisher, TopicSurvey } from './survey.ts';

/** How many events after a page are read too, to find derived events that were stored with the page's last commit. */
const LOOK_AHEAD = 200;

type Filler = Publisher & { partsOf?: PartsOf | undefined };

/** Notes in a store that the offsets of its topic are about to change. It does nothing if a refill has begun already. */
export async function beginRefill({ store }: Publisher, now: number): Promise<void> {
  const { done, wasRaised } = (await refillLevel.read(store)).data ?? {};
  if (done !== false) await refillLevel.replace(store, { at: Math.floor(now), done: false, wasRaised });
}

/** Notes in a store that its topic is complete again, and that the consumers' offsets have been corrected. */
export async function endRefill({ store }: Publisher, now: number): Promise<void> {
  const { done, wasRaised } = (await refillLevel.read(store)).data ?? {};
  // The refill time changes again, which invalidates log cursors that readers got while the refill was unfinished.
  if (done === false) await refillLevel.replace(store, { at: Math.floor(now) + 1, done: true, wasRaised });
}

/**
 * Republishes the events that a topic lacks, in the order of the store and as the relay would. Call `beginRefill`
 * first; the service must not run meanwhile. After an interruption, `surveyTopic` finds where to resume.
 * @returns the number of published records
 * @throws CodedError `topic-differs` if the topic has too few partitions
 */
export async function fillTopic(publisher: Filler, survey: TopicSurvey, watch: Watch): Promise<number> {
  const { service, store, log, partsOf } = publisher;
  const { partitions, newest } = survey;
  const topic = topicOf(service);
  const mark = await prepare(publisher, survey);
  const isDue = createChoice(survey);
  const parts = await store.defaultParts?.();
  let published = 0;
  let before: StoredEvent[] = [];
  for await (const page of storePages(store, { after: mark.position, until: newest.position }, watch)) {
    const positions = page.map(({ position }) => position);
    const position = Math.max(...positions);
    const waiting = await findWaiting(store, Math.min(...positions), position);
    const after = partsOf ? await readAhead(store, position) : [];
    const derive = createDerivation(topic, { partsOf, parts }, [...before, ...page, ...after]);
    const messages = page
      .filter((stored) => !waiting.has(stored.position))
      .flatMap((stored) => [stored.event, ...derive(stored)].filter((each) => isDue(each, stored.position)))
      .map((envelope): Message => ({ key: envelope.partitionkey, envelope }));
    if (messages.length > 0) await log.publish(topic, messages, { partitions });
    published += messages.length;
    before = page;
    await refillLevel.replace(store, { ...mark, position });
  }
  if (mark.emptied?.length) await publishWaiting(publisher, partitions, watch);
  return published;
}

async function readAhead(store: Publisher['store'], position: number): Promise<StoredEvent[]> {
  const events: StoredEvent[] = [];
  for (let last: number | undefined = position; last !== undefined;) {
    const wanted = LOOK_AHEAD - events.length;
    const page: StoredEvent[] = await store.readAll(last, wanted);
    events.push(...page);
    last = page.length < wanted && isFullPage(page, wanted) ? page.at(-1)?.position : undefined;
  }
  return events;
}

/** Returns the positions in a range whose events still wait in the outbox. */
async function findWaiting(store: Publisher['store'], first: number, last: number): Promise<Set<number>> {
  const waiting = new Set<number>();
  for await (const page of outboxPages(store, 'log', first - 1)) {
    for (const { id } of page) waiting.add(id);
    if (page.some(({ id }) => id >= last)) break;
  }
  return waiting;
}

/**
 * An emptied partition may have had events that are still in the outbox, and a restore before the relay's next pass would lose
 * them. They stay in the outbox, so the relay deals with an event that the log refuses, and with those after it.
 */
async function publishWaiting({ store, log, partsOf }: Filler, partitions: number, { signal }: Watch): Promise<void> {
  const publish = publishToLog({ publish: (topic, messages) => log.publish(topic, messages, { partitions }) }, partsOf);
  try {
    for await (const rows of outboxPages(store, 'log')) {
      signal?.throwIfAborted();
      await publish(rows);
    }
  } catch (error) {
    if (!isRefused(error)) throw error;
  }
}

/**
 * Empties the partitions that got new events after the log lost older ones, and notes that in the store first.
 * @returns the refill's progress record, with the store position after which republishing begins
 */
async function prepare(
  { service, store, log }: Publisher,
  { damaged, partitions, newest }: TopicSurvey,
): Promise<RefillMark & { position: number }> {
  const topic = topicOf(service);
  const ends = await log.ends(topic);
  if (ends.length < partitions) {
    const detail = `${topic} has ${ends.length} partitions, and its keys need ${partitions}: add the others`;
    throw logErrors.error('topic-differs', detail);
  }
  const replaced = damaged.filter((each) => each.mustBeReplaced).map(({ partition }) => partition);
  const earlier = {
    at: 0,
    done: false,
    emptied: [],
    position: newest.position,
    ...(await refillLevel.read(store)).data,
  };
  // An interrupted refill resumes at its recorded position, even if no stored event is missing there: events that the
  // relay derives from them may be.
  const position = Math.min(earlier.position, ...damaged.map(({ start }) => start - 1));
  const mark = { ...earlier, emptied: [...new Set([...earlier.emptied, ...replaced])], position };
  await refillLevel.replace(store, mark);
  for (const { partition, next } of ends) if (replaced.includes(partition)) await log.truncate(topic, partition, next);
  if (mark.wasRaised) await announceRaise({ service, store, log }, partitions, mark);
  return mark;
}

/**
 * Returns a function that says whether a message must be republished. Derived events always are, since `surveyTopic`
 * cannot tell whether they are missing.
 */
function createChoice({ damaged, partitions }: TopicSurvey): (message: Envelope, position: number) => boolean {
  const starts = new Map(damaged.map(({ partition, start }) => [partition, start]));
  return ({ partitionkey, streamversion }, position) =>
    streamversion === undefined || position >= (starts.get(partitionForKey(partitionkey, partitions)) ?? Infinity);
}

/**
 * Returns a function that derives events from a stored one, as the relay does. Only the deleted outbox row said whether
 * they had been stored as events too. So a derived event is left out if a stored one nearby has the same type, cause
 * and key.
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
