import { logErrors, type PartitionEnds } from '@tradewind/log/port.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { PartContext } from '../part.ts';

/** The most records that a first start reads, so that its time does not grow with the history. */
const MOST_RECORDS = 10_000;
const PAGE = 500;

/** Reads the events of one type among the oldest records of their topic. `isAll` says whether those were all records. */
export async function readPastEvents(
  log: PartContext['log'],
  event: EventType,
): Promise<{ events: Envelope[]; isAll: boolean }> {
  const [topic, decoder] = [topicOf(event.service), new Decoder([event])];
  const events: Envelope[] = [];
  let left = MOST_RECORDS;
  for (const { partition, first, next } of await log.ends(topic))
    for (let from = first; from < next;) {
      if (left <= 0) return { events, isAll: false };
      const page = await log.read(topic, partition, from, PAGE);
      events.push(...page.map(({ envelope }) => envelope).filter((each) => decoder.find(each)));
      left -= page.length;
      from = (page.at(-1)?.offset ?? next) + 1;
    }
  return { events, isAll: true };
}

/** Whether a consumer group has read something of an event's topic. */
export async function hasReadTopicOf(log: PartContext['log'], group: string, event: EventType): Promise<boolean> {
  return (await log.lag(group)).some(({ topic, committed }) => topic === topicOf(event.service) && committed > 0);
}

/** Reads the ends of a topic. That of an external service does not exist, or is not shown, until that service is deployed. */
export async function readEnds(log: PartContext['log'], topic: string): Promise<PartitionEnds[]> {
  try {
    return await log.ends(topic);
  } catch (error) {
    if (logErrors.is(error, 'topic-unknown') || logErrors.is(error, 'log-forbidden')) return [];
    throw error;
  }
}
