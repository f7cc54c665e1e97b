import { randomBytes, randomUUID } from 'node:crypto';
import type { Envelope } from '@tradewind/messages/envelope.ts';

export type FloorMessage = Envelope & { streamversion: number; data: { orderId: string } };

/** Makes messages of the size that the shop's have, and counts the version of each stream. */
export class Messages {
  readonly #source: string;
  readonly #versions = new Map<string, number>();

  constructor(role: string) {
    this.#source = `/tradewind/${role}`;
  }

  make(type: string, stream: string, data: { orderId: string }, causationid: string = randomUUID()): FloorMessage {
    const streamversion = (this.#versions.get(stream) ?? 0) + 1;
    this.#versions.set(stream, streamversion);
    return {
      specversion: '1.0',
      id: randomUUID(),
      source: this.#source,
      type,
      time: new Date().toISOString(),
      datacontenttype: 'application/json',
      subject: stream,
      streamversion,
      partitionkey: data.orderId,
      correlationid: data.orderId,
      causationid,
      traceparent: `00-${randomBytes(16).toString('hex')}-00f067aa0ba902b7-00`,
      data,
    };
  }
}

/** Returns the row of an event, which leaves out what the shop's rows leave out. */
export function toRow({ subject, streamversion, id, type, time, causationid, traceparent, data }: FloorMessage) {
  const envelope = { type, _: `${id} ${time} ${causationid} ${traceparent}`, data };
  return { stream: subject, version: streamversion, envelope };
}
