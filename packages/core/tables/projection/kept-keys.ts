import { crc32 } from 'node:zlib';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { laneOf } from '../../parts/event-times.ts';
import { storableName } from '../../views/fold/terms.ts';

/** A key that has led to so many vain retries of an event is a common value, such as a currency. It leads to no further one. */
const MAX_VAIN_RETRIES = 8;

/** An event as a projection keeps it. The time at which the log got it plays no part. */
export interface TopicEvent {
  topic: string;
  envelope: Envelope;
}

/** An event whose handler has found nothing to write, and that is kept until an older event may have made its row. */
export interface WaitingEvent {
  event: TopicEvent;
  lane: string;
  /** The time up to which another event may be its cause. */
  until: number;
  keys: number[];
  /** Has a key once for each vain retry that it has led to. */
  vain: number[];
}

/** An event whose handler has inserted a row. */
export interface Maker {
  lane: string;
  since: number;
  keys: number[];
}

/**
 * Returns hashes of an event's values. A projection declares no key, but an event shares one of these with the event that makes its row.
 * @param envelope has placeholders for its personal values.
 */
export function keysOf({ tenant = '', partitionkey, data }: Envelope): number[] {
  const texts = [partitionkey, ...valuesIn(data)].map((value) => `${tenant}\t${String(value).toLowerCase()}`);
  return [...new Set(texts.map((text) => crc32(text) >> 1))];
}

function valuesIn(data: unknown): (string | number)[] {
  if (typeof data === 'string' || typeof data === 'number') return [data];
  return typeof data === 'object' && data !== null ? Object.values(data).flatMap(valuesIn) : [];
}

export function storedLaneOf(event: TopicEvent): string {
  return storableName(laneOf(event));
}

/** A statement may hit any row, so clocks get no margin here: in doubt, an event is not tried again. */
export function timeOf({ envelope }: TopicEvent): number {
  return Date.parse(envelope.time);
}

export function toMaker(event: TopicEvent, keys: number[]): Maker {
  return { lane: storedLaneOf(event), since: timeOf(event), keys };
}

/** Returns the keys that a waiting event shares with a maker, if it may have overtaken that. */
export function sharedKeys({ lane, until, keys }: WaitingEvent, maker: Maker): number[] {
  return maker.lane !== lane && maker.since <= until ? keys.filter((key) => maker.keys.includes(key)) : [];
}

export function afterVainRetry<Waiting extends WaitingEvent>(waiting: Waiting, shared: number[]): Waiting {
  const vain = [...waiting.vain, ...shared];
  const keys = waiting.keys.filter((key) => vain.filter((each) => each === key).length < MAX_VAIN_RETRIES);
  return { ...waiting, keys, vain };
}
