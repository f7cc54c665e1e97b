import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import { parseTraceparent } from '@tradewind/chassis/http/trace-context.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Message } from './port.ts';

/** A record of a topic that something other than Tradewind writes. */
export interface ForeignRecord {
  key: Buffer | null;
  /** Null for a record that deletes its key from a compacted topic. */
  value: Buffer | null;
  headers: [name: string, value: Buffer][];
  /** The record's timestamp, in epoch milliseconds. */
  at: number;
}

/** Bytes as JSON that PostgreSQL stores. A text stays readable in a parked record. */
type Bytes = string | { base64: string };

interface Data {
  key: Bytes | null;
  value: Bytes | null;
  headers: [Bytes, Bytes][];
}

/** A key that the routes of a parking lot take as it is. */
const PLAIN_KEY = /^\P{Cc}{1,200}$/u;

/**
 * Puts a foreign record into an envelope, so that it is consumed, traced and parked as an event is.
 * @param id names the record's place. It is also the key of a record that has none.
 */
export function wrapForeign(id: string, { key, value, headers, at }: ForeignRecord): Message {
  const data: Data = {
    key: key?.length ? toJson(key) : null,
    value: value && toJson(value),
    headers: headers.map(([name, bytes]) => [toJson(Buffer.from(name)), toJson(bytes)]),
  };
  const name = data.key === null ? id : nameOfKey(data.key);
  const traceparent = parseTraceparent(headers.find(([each]) => each === 'traceparent')?.[1].toString());
  const envelope: Envelope = {
    specversion: '1.0',
    id,
    source: '/log',
    type: 'tradewind.log.foreign.v1',
    subject: name,
    time: new Date(at).toISOString(),
    datacontenttype: 'application/json',
    partitionkey: name,
    correlationid: name,
    causationid: id,
    ...(traceparent && { traceparent }),
    data,
  };
  return { key: name, envelope };
}

export function unwrapForeign({ data, time }: Envelope): ForeignRecord {
  const { key, value, headers } = data as Data;
  return {
    key: key === null ? null : toBytes(key),
    value: value === null ? null : toBytes(value),
    headers: headers.map(([name, bytes]) => [toBytes(name).toString(), toBytes(bytes)]),
    at: Date.parse(time),
  };
}

function nameOfKey(key: Bytes): string {
  return typeof key === 'string' && PLAIN_KEY.test(key) ? key : `sha256:${hash('sha256', toBytes(key)).slice(0, 32)}`;
}

function toJson(bytes: Buffer): Bytes {
  return isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : { base64: bytes.toString('base64') };
}

function toBytes(json: Bytes): Buffer {
  return typeof json === 'string' ? Buffer.from(json) : Buffer.from(json.base64, 'base64');
}
