import { refillLevel, type Raise, type RefillMark } from '@tradewind/core/feed/refill-mark.ts';
import { logErrors } from '@tradewind/log/port.ts';
import { raiseNotice } from '@tradewind/log/raise-notice.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Publisher } from './survey.ts';

/**
 * Adds partitions to a service's topic. They stay empty until the service's pinned number is raised too.
 * @throws Error in one line if the log does not allow it
 */
export async function growTopic({ service, log }: Publisher, partitions: number): Promise<void> {
  const topic = topicOf(service);
  await log.addPartitions?.(topic, partitions).catch((cause: unknown) => {
    if (!logErrors.is(cause, 'log-forbidden')) throw cause;
    const cure = `give its user the right Alter, or raise the topic to ${partitions} yourself, and run this again`;
    throw new Error(`Kafka does not let the recovery add partitions to ${topic}: ${cure}`, { cause });
  });
}

/** Notes a raise in a store. From then on, every recovery goes on with it. */
export async function beginRaise({ store }: Publisher, raise: Raise, now: number): Promise<void> {
  await refillLevel.replace(store, { at: Math.floor(now), done: false, raise, wasRaised: true });
}

/**
 * Empties a topic whose raise has begun, and pins the new number, unless that is done. The topic then counts as one that
 * has lost all its events, which `fillTopic` publishes again.
 */
export async function emptyForRaise({ service, store, log }: Publisher): Promise<void> {
  const { data: mark } = await refillLevel.read(store);
  if (!mark?.raise || mark.emptied) return;
  const topic = topicOf(service);
  const ends = await log.ends(topic);
  for (const { partition, first, next } of ends) if (first < next) await log.truncate(topic, partition, next);
  await store.pinPartitions(mark.raise.to, { raise: true });
  await refillLevel.replace(store, { ...mark, emptied: ends.map(({ partition }) => partition), position: 0 });
}

/** Publishes the notice of a raise to each of its partitions that is empty, unless retention has emptied it. */
export async function announceRaise(
  { service, store, log }: Publisher,
  partitions: number,
  { at, emptied = [] }: RefillMark,
): Promise<void> {
  const topic = topicOf(service);
  const time = (await store.readAll(0, 1))[0]?.event.time ?? new Date(at).toISOString();
  const notices = (await log.ends(topic))
    .filter(({ partition, first, next }) => partition < partitions && first === next)
    .filter(({ partition, first }) => first === 0 || emptied.includes(partition))
    .map(({ partition }) => raiseNotice(topic, partition, partitions, time));
  if (notices.length > 0) await log.publish(topic, notices, { partitions });
}
