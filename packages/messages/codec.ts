import { isDeepStrictEqual } from 'node:util';
import type { z } from 'zod';
import { asRecord } from './as-record.ts';
import type { Named } from './contract.ts';
import { safeParseOnce } from './conversions.ts';
import type { MessageDefinition } from './define-message.ts';
import { describeIssues } from './describe-issues.ts';
import type { Envelope, Lineage, NewEvent } from './envelope.ts';
import { CodedError, messageErrors } from './errors.ts';

/** The attributes that an envelope needs besides its event or command. */
export interface EnvelopeAttributes extends Lineage {
  id: string;
  source: string;
  partitionkey: string;
  /** The message's time, in epoch milliseconds. */
  now: number;
}

/** A message as it is stored and sent, without the rest of its envelope. */
export type WireMessage = Pick<Envelope, 'type' | 'data' | 'tenant'>;

/** The description of a message type that a codec works with. */
export interface KnownMessage {
  /** The message's name in the domain, such as `Held`. */
  type: string;
  definition: MessageDefinition;
}

/** Decodes the envelopes of a given set of message types. */
export class Decoder<Known extends KnownMessage = KnownMessage> {
  readonly #byWireType: Map<string, Known>;

  constructor(messages: Iterable<Known>) {
    this.#byWireType = new Map([...messages].map((each) => [each.definition.type, each]));
  }

  /** Returns the type of the message in an envelope, in any version; undefined if it is none of these. */
  find(message: Pick<Envelope, 'type'>): Known | undefined {
    return this.#byWireType.get(parseWireType(message.type).type);
  }

  /**
   * Upcasts older versions to the current one. The data is trusted, as that of stored events is.
   * @throws CodedError `message-type-unknown`, `message-from-the-future`
   */
  decode(message: WireMessage): Named {
    const { known, data } = this.#upcast(message);
    return { type: known.type, data };
  }

  /**
   * Upcasts, and parses the data with its schema: for commands, and for events that may not come from a store.
   * @throws CodedError `message-invalid`, and as `decode`
   */
  parse(message: WireMessage): Named {
    const { known, data } = this.#upcast(message);
    return { type: known.type, data: parseData(known.definition, data, message.type) };
  }

  /**
   * Like `parse`, for data that its writer has parsed already. The conversions of the schema do not run again.
   * @throws as `parse`
   */
  check(message: WireMessage): Named {
    const { known, data } = this.#upcast(message);
    return { type: known.type, data: parseMadeData(known.definition, data, [known], message.type) };
  }

  #upcast(message: WireMessage): { known: Known; data: unknown } {
    const { type, version } = parseWireType(message.type);
    const known = this.#byWireType.get(type);
    if (!known || !(version >= 1)) throw messageErrors.error('message-type-unknown', message.type);
    if (version > known.definition.version) throw messageErrors.error('message-from-the-future', message.type);
    let data = message.data;
    for (const step of known.definition.upcasters.slice(version - 1)) data = step(data as never);
    return { known, data };
  }
}

/**
 * Validates data against a message's schema, and returns it without unknown fields.
 * @throws CodedError `message-invalid`
 */
export function parseData(definition: MessageDefinition, data: unknown, type = wireType(definition)): unknown {
  return dataOf(definition.schema.safeParse(data), type);
}

/**
 * Like `parseData`, for data that the user's code has made from other messages.
 * @param sources those messages, besides the commands of an event's contract. A conversion that one of them has does not run again.
 * @throws CodedError `message-invalid`
 */
export function parseMadeData(
  definition: MessageDefinition,
  data: unknown,
  sources: readonly KnownMessage[],
  type = wireType(definition),
): unknown {
  const passed = () => [...(definition.passed ?? []), ...sources.map((each) => each.definition.schema)];
  return dataOf(safeParseOnce(definition.schema, data, passed), type);
}

function dataOf(parsed: z.ZodSafeParseResult<unknown>, type: string): unknown {
  if (!parsed.success)
    throw messageErrors.error('message-invalid', `${type}: ${describeIssues(parsed.error).join('; ')}`);
  return parsed.data;
}

/** Returns the wire type of a message at its current version, such as `tradewind.rooms.held.v2`. */
export function wireType(definition: MessageDefinition): string {
  return `${definition.type}.v${definition.version}`;
}

/** Each reader asks for the type of each message several times, and a system has few types. */
const parsedTypes = new Map<string, Readonly<{ type: string; version: number }>>();
const MAX_PARSED = { types: 2_000, length: 256 };

/** Splits `tradewind.rooms.held.v2` into its type and its version. */
export function parseWireType(wire: string): Readonly<{ type: string; version: number }> {
  const known = parsedTypes.get(wire);
  if (known) return known;
  const at = wire.lastIndexOf('.v');
  const parsed = { type: wire.slice(0, at), version: Number(wire.slice(at + 2)) };
  if (parsedTypes.size >= MAX_PARSED.types) parsedTypes.clear();
  if (wire.length <= MAX_PARSED.length) parsedTypes.set(wire, parsed);
  return parsed;
}

/** Matches the errors of a `Decoder` that lacks a message's type or version, as `CODE: MESSAGE`. */
const UNREADABLE = /(?:^|: )message-(?:from-the-future|type-unknown): (\S+\.v\d+)$/m;

/**
 * Returns the wire type that a process could not read, if that is the reason of a failure. Another release may read it.
 * @param reason an error, or its code and message, as a dead letter has them.
 */
export function unreadableTypeIn(reason: unknown): string | undefined {
  const text = reason instanceof CodedError ? `${reason.code}: ${reason.message}` : reason;
  return typeof text === 'string' ? UNREADABLE.exec(text)?.[1] : undefined;
}

/** Returns the version in which a message is written: the current one, or with `writeOld` the one before. */
export function writtenVersion({ version, writeOld }: MessageDefinition): number {
  return writeOld ? version - 1 : version;
}

/** All messages of a type share one text, which V8 then flattens and hashes only once. */
const writtenTypes = new WeakMap<MessageDefinition, string>();
const toWrittenType = (definition: MessageDefinition) => `${definition.type}.v${writtenVersion(definition)}`;

/**
 * Returns current data in the form in which it is stored or sent.
 * @throws CodedError `message-invalid` if the version that is still written cannot carry it
 */
export function toWritten(definition: MessageDefinition, data: unknown): WireMessage {
  const { version, versions, upcasters, writeOld } = definition;
  const written = writtenTypes.getOrInsertComputed(definition, toWrittenType);
  const schema = versions.at(-2);
  const upcast = upcasters.at(-1);
  if (!writeOld || !schema || !upcast) return { type: written, data };
  const parsed = safeParseOnce(schema, writeOld(asJson(data) as never), () => [schema]);
  const old = asJson(dataOf(parsed, `the result of writeOld, as ${written}`));
  // The writer goes on with the data that it has, so each reader must get the same.
  const lost = findDifference(asJson(data), asJson(upcast(asJson(old) as never)));
  if (lost === undefined) return { type: written, data: old };
  throw messageErrors.error(
    'message-invalid',
    `${written} cannot carry this value of ${lost || 'the message'}: remove writeOld to write version ${version}`,
    { details: { unwritable: lost } },
  );
}

/** Whether `toWritten` has thrown an error because the old version would lose a value. */
export function isUnwritable(error: unknown): boolean {
  return error instanceof CodedError && error.details?.['unwritable'] !== undefined;
}

function asJson(data: unknown): unknown {
  return JSON.parse(JSON.stringify(data) ?? 'null');
}

/** Returns the name of the first field in which two values differ, '' if they have no fields, or undefined if they are equal. */
function findDifference(left: unknown, right: unknown): string | undefined {
  if (isDeepStrictEqual(left, right)) return undefined;
  const [one, other] = [asRecord(left), asRecord(right)];
  return Object.keys({ ...one, ...other }).find((name) => !isDeepStrictEqual(one[name], other[name])) ?? '';
}

/**
 * Puts data into an envelope, in the version in which its message is written. The data is not validated.
 * @throws as `toWritten`
 */
export function encode(definition: MessageDefinition, data: unknown, attributes: EnvelopeAttributes): NewEvent {
  const { now, id, ...rest } = attributes;
  return toEvent(toWritten(definition, data), id, new Date(now).toISOString(), rest);
}

/** Puts a written message into an envelope, with attributes that several messages may share. */
export function toEvent(
  { type, data }: WireMessage,
  id: string,
  time: string,
  shared: Omit<EnvelopeAttributes, 'id' | 'now'>,
): NewEvent {
  return { specversion: '1.0', type, time, datacontenttype: 'application/json', ...shared, id, data };
}
