import type { Message, Options } from 'amqplib';
import { CONTENT_TYPE, type Envelope } from '@tradewind/messages/envelope.ts';
import { encodeTask } from '../message.ts';
import { MAX_TASK_BYTES, type DeadLetter, type Delivery, type Task } from '../port.ts';
import { attemptsOf } from '../settlement.ts';

/** The headers of a message that was moved to a retry or dead-letter queue: its original address, and its history. */
interface Headers {
  exchange?: string;
  'routing-key'?: string;
  attempt?: number;
  /** The number of retries, including those that used up no attempt. */
  retries?: number;
  redelivered?: boolean;
  /** Why the message was moved the last time, and the first time. */
  reason?: string;
  'first-reason'?: string;
  /** A dead letter's id, and when it was dead-lettered, in epoch ms. */
  letter?: string;
  'died-at'?: number;
  /** The history that the server adds to messages that it dead-letters. */
  'x-death'?: Death[];
  /** Set by the server since 4.3: how often it delivered the message before. */
  'x-acquired-count'?: number;
}
interface Death {
  reason: string;
  exchange: string;
  'routing-keys': string[];
  time: { value: number };
}

/** A message on its way to the server. */
export interface OutgoingMessage {
  exchange: string;
  routingKey: string;
  content: Buffer;
  options: Options.Publish & { messageId: string };
}

export interface DecodedDelivery {
  delivery: Delivery;
  retries: number;
  /** How often the server delivered the message before, if it says so. */
  deliveryCount: number;
  firstReason?: string;
}

const PROPERTIES = { persistent: true, contentType: CONTENT_TYPE };

/**
 * An envelope up to this size is within the limit whatever its exchange and routing key, so it needs no exact count.
 */
const ALWAYS_FITS_BYTES = MAX_TASK_BYTES - 10_000;

/**
 * Encodes a task as an AMQP message.
 * @throws CodedError `message-too-large`
 */
export function encodeOutgoing({ exchange, routingKey, envelope }: Task): OutgoingMessage {
  const content = Buffer.from(JSON.stringify(envelope));
  // The limit is the same for all adapters: that of the encoded task.
  if (content.length > ALWAYS_FITS_BYTES) encodeTask({ exchange, routingKey, envelope });
  return { exchange, routingKey, content, options: { ...PROPERTIES, mandatory: true, messageId: envelope.id } };
}

export function decodeDelivery(queue: string, message: Message): DecodedDelivery {
  const headers = headersOf(message);
  const { attempt = 1, retries = 0 } = headers;
  return {
    delivery: {
      queue,
      ...originalAddress(message, headers),
      envelope: decodeEnvelope(message),
      ...attemptsOf({ attempt, retries }),
      redelivered: message.fields.redelivered || headers.redelivered === true,
    },
    retries,
    deliveryCount: headers['x-acquired-count'] ?? 0,
    ...(headers['first-reason'] !== undefined && { firstReason: headers['first-reason'] }),
  };
}

/** Builds the headers for a message that is moved to another queue. */
export function moveHeaders(
  { delivery, firstReason }: DecodedDelivery,
  reason: string,
  counts: { attempt: number; retries: number },
): Headers {
  const { exchange, routingKey, redelivered } = delivery;
  return {
    exchange,
    'routing-key': routingKey,
    ...counts,
    reason,
    'first-reason': firstReason ?? reason,
    ...(redelivered && { redelivered }),
  };
}

export function deadLetterHeaders(letter: string, at: number): Headers {
  return { letter, 'died-at': at };
}

/** Builds the properties for a message that is moved to another queue. */
export function moveOptions({ properties: { messageId } }: Message, headers: Headers): OutgoingMessage['options'] {
  return { ...PROPERTIES, mandatory: true, messageId: String(messageId ?? ''), headers };
}

/** Decodes a dead letter. One that the server dead-lettered has only the server's own headers. */
export function decodeDeadLetter(message: Message): DeadLetter {
  const headers = headersOf(message);
  const death = headers['x-death']?.[0];
  return {
    id: deadLetterId(message),
    attempts: headers.attempt ?? 1,
    reason:
      headers.letter === undefined && death ? `the server dead-lettered it: ${death.reason}` : (headers.reason ?? ''),
    at: headers['died-at'] ?? (death?.time.value ?? 0) * 1_000,
    ...originalAddress(message, headers),
    envelope: decodeAnyEnvelope(message),
  };
}

export function deadLetterId(message: Message): string {
  return headersOf(message).letter ?? String(message.properties.messageId);
}

/** Returns the headers for a dead letter that is redriven: its attempts are counted from the start. */
export function redriveHeaders(message: Message): Headers {
  const { exchange, routingKey } = originalAddress(message, headersOf(message));
  return { exchange, 'routing-key': routingKey };
}

function headersOf({ properties: { headers } }: Message): Headers {
  return (headers ?? {}) as Headers;
}

/** Returns where the message was first published, however often it has moved since. */
function originalAddress(
  { fields }: Message,
  { exchange, 'routing-key': routingKey, 'x-death': deaths }: Headers,
): { exchange: string; routingKey: string } {
  const [death] = deaths ?? [];
  return {
    exchange: exchange ?? death?.exchange ?? fields.exchange,
    routingKey: routingKey ?? death?.['routing-keys'][0] ?? fields.routingKey,
  };
}

/**
 * Decodes a message's body.
 * @throws Error for anything but an envelope
 */
function decodeEnvelope({ content }: Message): Envelope {
  const parsed: unknown = JSON.parse(content.toString());
  if (typeof (parsed as Envelope | null)?.id !== 'string') throw new Error('the message is not an envelope');
  return parsed as Envelope;
}

/**
 * Decodes a message's body, with a placeholder for one that is not an envelope. Other programs may publish anything,
 * and it must be possible to list and remove it.
 */
function decodeAnyEnvelope(message: Message): Envelope {
  try {
    return decodeEnvelope(message);
  } catch {
    const id = deadLetterId(message);
    return {
      specversion: '1.0',
      id,
      source: 'unknown',
      type: 'unknown',
      subject: 'unknown',
      time: new Date(0).toISOString(),
      datacontenttype: 'application/json',
      partitionkey: 'unknown',
      correlationid: id,
      causationid: id,
      data: message.content.toString(),
    };
  }
}
