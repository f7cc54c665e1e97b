import type { Random } from '@tradewind/chassis/random.ts';
import { encode } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { BEGINNING } from '@tradewind/simulation/given/time.ts';

/** An event as a projection gets it from the log. */
export interface Delivery {
  topic: string;
  envelope: Envelope;
}

/** Makes the delivery of an event that a test has written. All such events have one key, so they keep their order. */
export function toDelivery(
  { definition }: EventType,
  data: unknown,
  { id, tenant }: { id: string; tenant?: string | undefined },
): Delivery {
  const attributes = {
    id,
    source: 'test',
    partitionkey: 'test',
    correlationid: 'test',
    causationid: 'test',
    now: BEGINNING,
  };
  return {
    topic: 'test',
    envelope: { ...encode(definition, data, attributes), subject: 'test', ...(tenant && { tenant }) },
  };
}

export function eachOnce(all: Delivery[]): Delivery[] {
  return [...new Map(all.map((each) => [`${each.topic} ${each.envelope.id}`, each])).values()];
}

/** Delivers each event again at once, and a random earlier one with it. */
export function withRepeats(all: Delivery[], random: Random): Delivery[] {
  return all.flatMap((each, at) => [each, each, all[Math.floor(random.next() * at)] ?? each]);
}

/** Returns other orders that a log may have: only the events of one topic and key keep theirs. */
export function otherOrders(all: Delivery[], random: Random): Delivery[][] {
  const lanes = [...Map.groupBy(all, ({ topic, envelope }) => `${topic} ${envelope.partitionkey}`).values()];
  if (lanes.length < 2) return [];
  const backwards = lanes.toReversed().flat();
  const mixed: Delivery[] = [];
  while (lanes.length > 0) {
    const at = Math.floor(random.next() * lanes.length);
    mixed.push(...(lanes[at]?.splice(0, 1) ?? []));
    if (lanes[at]?.length === 0) lanes.splice(at, 1);
  }
  return [backwards, mixed];
}
