import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { BacklogAttributes } from '../../engine-events.ts';
import { digest } from './digest.ts';

// This file writes and reads the attributes by which a reaction's command tells where its event stands.

/** Puts the offsets of guessed streams before all positions. The migration of the rows has the same number. */
const BEFORE_ALL = 2 ** 52;

export interface StreamPlace {
  stream: string;
  position: number;
  /** When the log took the event. It only sorts the commands of different streams, which have no common position. */
  at: number;
  /** Whether the command waits for the earlier ones of its stream. */
  isSerial: boolean;
  /** Set for a command of release 0.9.0, which named no stream. Its correlation id is its event's key, unless a saga caused that. */
  isGuessed?: true;
}

/** @param key is the partition key of the reaction's event */
export function streamOf(group: string, key: string): string {
  return digest(`${group} ${key}`);
}

export function toStreamAttributes({ stream, position, at, isSerial }: StreamPlace): BacklogAttributes {
  const sequence = [Math.floor(at), position].map((each) => String(each).padStart(15, '0')).join('-');
  return { sequence, stream, ...(isSerial && { serial: true }) };
}

/** Returns undefined for a command that no reaction has sent. */
export function findStreamPlace(envelope: Envelope & BacklogAttributes): StreamPlace | undefined {
  const { id, correlationid, sequence, stream, serial } = envelope;
  if (sequence === undefined) return undefined;
  const [, at, position] = (/^(\d{1,16})-(\d{1,16})$/.exec(String(sequence)) ?? []).map(Number);
  if (at === undefined || position === undefined) return undefined;
  if (stream !== undefined) return { stream: digestOf(stream), position, at, isSerial: serial === true };
  const [group = ''] = id.split(':');
  return {
    stream: streamOf(group, correlationid),
    position: position - BEFORE_ALL,
    at,
    isSerial: true,
    isGuessed: true,
  };
}

/** Any program can write to a queue, and a store takes only a short text. */
function digestOf(stream: unknown): string {
  return typeof stream === 'string' && /^[\w-]{16}$/.test(stream) ? stream : digest(`${String(stream)} `);
}
