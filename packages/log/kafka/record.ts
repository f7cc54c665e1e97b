import { CONTENT_TYPE, type Envelope } from '@tradewind/messages/envelope.ts';
import { wrapForeign, type ForeignRecord } from '../foreign.ts';
import type { TopicPartition } from '../group/store.ts';
import { logErrors, MAX_MESSAGE_BYTES, type LogRecord, type Message } from '../port.ts';
import { unreadableRecord } from '../unreadable.ts';
import type { RawKafkaRecord } from './broker-connection.ts';
import { ProtocolReader } from './protocol-reader.ts';

/** The record headers that the Kafka binding of CloudEvents requires in structured mode. */
export const RECORD_HEADERS = { 'content-type': CONTENT_TYPE };

/** Upper bound for the bytes of a record besides its key and value. */
const RECORD_OVERHEAD = 80;

/** A Kafka record with the key as UTF-8 and the envelope as JSON. */
export interface EncodedRecord {
  key: Buffer;
  value: Buffer;
  bytes: number;
}

/**
 * Encodes a message as a Kafka record.
 * @throws CodedError `message-too-large`
 */
export function encodeRecord({ key, envelope }: Message): EncodedRecord {
  const [keyBytes, value] = [Buffer.from(key), Buffer.from(JSON.stringify(envelope))];
  const bytes = keyBytes.length + value.length;
  if (bytes > MAX_MESSAGE_BYTES)
    throw logErrors.error(
      'message-too-large',
      `${envelope.type} ${envelope.id} takes more than ${MAX_MESSAGE_BYTES} bytes`,
    );
  return { key: keyBytes, value, bytes: bytes + RECORD_OVERHEAD };
}

/**
 * Decodes a Kafka record, or returns an unreadable one in its place, since any client may write anything to a topic.
 */
export function decodeRecord(
  { topic, partition }: TopicPartition,
  { offset, at, key, value, fault }: RawKafkaRecord,
): LogRecord {
  const place = { topic, partition, offset, at };
  const unreadable = (reason: string) => unreadableRecord({ ...place, key: key?.toString(), reason, value });
  if (fault !== undefined) return unreadable(fault);
  if (!value) return unreadable('it has no value');
  try {
    const envelope: unknown = JSON.parse(value.toString());
    return isEnvelope(envelope)
      ? { ...place, key: key?.toString() ?? '', envelope }
      : unreadable('it is not a CloudEvent');
  } catch (error) {
    return unreadable(error instanceof Error ? error.message : String(error));
  }
}

/** Decodes a record of a topic that holds no envelopes. */
export function decodeForeign({ topic, partition }: TopicPartition, raw: RawKafkaRecord): LogRecord {
  const { offset, key, value, fault } = raw;
  // A producer may give any timestamp, such as nanoseconds.
  const at = raw.at >= 0 && raw.at < Date.UTC(9999, 0) ? raw.at : 0;
  const place = { topic, partition, offset, at };
  if (fault !== undefined) return decodeRecord(place, { ...raw, at });
  const headers = raw.headers ? decodeHeaders(new ProtocolReader(raw.headers)) : [];
  return { ...place, ...wrapForeign(`${topic}/${partition}@${offset}`, { key, value, headers, at }) };
}

function decodeHeaders(reader: ProtocolReader): ForeignRecord['headers'] {
  const read = () => reader.bytes(reader.varint()) ?? Buffer.alloc(0);
  return Array.from({ length: reader.varint() }, () => [read().toString(), read()]);
}

/** Whether a value looks like an envelope. Only the type is checked, since consumers validate the data themselves. */
function isEnvelope(value: unknown): value is Envelope {
  return typeof value === 'object' && value !== null && 'type' in value && typeof value.type === 'string';
}
