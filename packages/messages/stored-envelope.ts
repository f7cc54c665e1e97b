import type { Envelope, NewEvent } from './envelope.ts';
import { sourceOf } from './names.ts';

// The table of events and the outbox of commands have envelopes in two forms, and only this module tells them apart.
//
// A whole envelope is the event's JSON. A short one leaves out `specversion` and `datacontenttype`, and has the usual
// attributes as words in its field `_`. An attribute that does not fit its word stays as it is, and that word is empty.
// So do `type`, `tenant`, `partitionkey`, `data` and all unknown attributes, which SQL reads alike in both forms.

/** An event as a row has it. Its stream and version are columns. */
export interface StoredEnvelope extends Pick<Envelope, 'type' | 'tenant' | 'partitionkey' | 'data'> {
  _?: string;
}

/** How one attribute becomes a word, which is not empty and has no space. */
interface Packing {
  /** @returns undefined if the value does not fit */
  pack(value: string, event: NewEvent): string | undefined;
  unpack(word: string, stored: StoredEnvelope): string;
  /** Does what `unpack` does, in SQL. It gives null for null. */
  toSql(word: string, stored: string): string;
}

const SOURCE_PREFIX = sourceOf('');
const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;
const TRACEPARENT = /^00-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$/;

/** Has room for the bytes of an id or a trace. Each event packs three of those, and a buffer for each would cost more than the packing. */
const scratch = Buffer.alloc(25);
const DASH = 0x2d;

/** Encodes the hexadecimal digits of a text, which are in lower case. Both ids and traces have two pads, which are left out. */
function toBase64(dashedHex: string, from = 0): string {
  let length = 0;
  for (let at = from; at < dashedHex.length; at += 2) {
    if (dashedHex.charCodeAt(at) === DASH) at += 1;
    scratch[length++] = 16 * digitAt(dashedHex, at) + digitAt(dashedHex, at + 1);
  }
  return scratch.toString('base64', 0, length).slice(0, -2);
}

function digitAt(hex: string, at: number): number {
  const code = hex.charCodeAt(at);
  return code <= 0x39 ? code - 0x30 : code - 0x61 + 10;
}

const toHex = (word: string) => scratch.toString('hex', 0, scratch.write(word, 'base64'));
const toHexSql = (word: string) => `encode(decode(${word} || '==', 'base64'), 'hex')`;

const plain: Packing = {
  pack: (value) => (value === '' || value.includes(' ') ? undefined : value),
  unpack: (word) => word,
  toSql: (word) => word,
};

const uuid: Packing = {
  pack: (value) => (UUID.test(value) ? toBase64(value) : undefined),
  unpack(word) {
    const hex = toHex(word);
    return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
  },
  toSql: (word) => `${toHexSql(word)}::uuid::text`,
};

const trace: Packing = {
  pack: (value) => (TRACEPARENT.test(value) ? toBase64(value, '00-'.length) : undefined),
  unpack(word) {
    const hex = toHex(word);
    return ['00', hex.slice(0, 32), hex.slice(32, 48), hex.slice(48)].join('-');
  },
  toSql: (word) => `'00-' || overlay(overlay(${toHexSql(word)} placing '-' from 49 for 0) placing '-' from 33 for 0)`,
};

const service: Packing = {
  pack: (value, event) =>
    value.startsWith(SOURCE_PREFIX) ? plain.pack(value.slice(SOURCE_PREFIX.length), event) : undefined,
  unpack: sourceOf,
  toSql: (word) => `'${SOURCE_PREFIX}' || ${word}`,
};

const sameAsKey: Packing = {
  pack: (value, { partitionkey }) => (value === partitionkey ? '=' : undefined),
  unpack: (_, { partitionkey }) => partitionkey,
  toSql: (word, stored) => `case when ${word} is not null then ${stored} ->> 'partitionkey' end`,
};

/** The words in their order. Rows are never rewritten, so a word may be added at the end, but none may change. */
const WORDS = [
  ['id', uuid],
  ['time', plain],
  ['source', service],
  ['correlationid', sameAsKey],
  ['causationid', uuid],
  ['traceparent', trace],
  ['authtype', plain],
  ['authid', plain],
  ['keydigest', plain],
] as const satisfies [keyof NewEvent, Packing][];

type PackedAttribute = (typeof WORDS)[number][0];

const PLACES = new Map<string, number>(WORDS.map(([name], place) => [name, place]));
const NO_WORDS = WORDS.map(() => '');

/** Returns the short form of an event, which shares its `data`. An event that the short form cannot tell stays whole. */
export function shortenEnvelope(event: NewEvent): StoredEnvelope {
  if (!hasShortForm(event)) return event;
  const short: Partial<Record<keyof NewEvent | '_', unknown>> = {};
  const words = NO_WORDS.slice();
  for (const name of Object.keys(event) as (keyof NewEvent)[]) {
    if (name === 'specversion' || name === 'datacontenttype') continue;
    const value = event[name];
    const place = PLACES.get(name) ?? WORDS.length;
    const word = typeof value === 'string' ? WORDS[place]?.[1].pack(value, event) : undefined;
    if (word === undefined) short[name] = value;
    else words[place] = word;
  }
  words.length = words.findLastIndex(Boolean) + 1;
  short._ = words.join(' ');
  return short as StoredEnvelope;
}

function hasShortForm(event: NewEvent): boolean {
  const isUsual = event.specversion === '1.0' && event.datacontenttype === 'application/json';
  return isUsual && !Object.hasOwn(event, '_') && !Object.hasOwn(event, '__proto__');
}

/** Returns the event of a row, whatever its form. The result may be `stored` itself, changed. */
export function restoreEnvelope(stored: StoredEnvelope, stream: string, version: number): Envelope {
  const event = toWhole(stored);
  event.subject = stream;
  event.streamversion = version;
  return event;
}

/** Returns the command of a row, whatever its form. A command keeps its `subject` in both. */
export function restoreCommand(stored: StoredEnvelope): Envelope {
  const command = toWhole(stored);
  if (command.streamversion !== undefined) return command;
  const { streamversion: _, ...attributes } = command;
  return attributes;
}

function toWhole(stored: StoredEnvelope): Envelope {
  return 'specversion' in stored || typeof stored._ !== 'string' ? (stored as Envelope) : unpack(stored, stored._);
}

function unpack(stored: StoredEnvelope, packed: string): Envelope {
  // V8 turns an object that gets a dozen computed keys into a slow dictionary, so those that each event has are here already.
  const event: Partial<Record<keyof Envelope, unknown>> = {
    specversion: '1.0',
    datacontenttype: 'application/json',
    id: undefined,
    time: undefined,
    source: undefined,
    correlationid: undefined,
    causationid: undefined,
    type: undefined,
    partitionkey: undefined,
    data: undefined,
    subject: undefined,
    streamversion: undefined,
  };
  const words = packed.split(' ');
  words.forEach((word, place) => {
    const known = WORDS[place];
    if (word && known) event[known[0]] = known[1].unpack(word, stored);
  });
  for (const name of Object.keys(stored) as (keyof StoredEnvelope)[]) if (name !== '_') event[name] = stored[name];
  return event as Envelope;
}

/**
 * Returns the SQL for the text of an attribute that a short envelope may have packed.
 * @param stored an expression of the type json, whatever its form
 */
export function selectAttribute(name: PackedAttribute, stored = 'envelope'): string {
  const place = PLACES.get(name) ?? 0;
  const packed = `case when ${stored} -> 'specversion' is null then ${stored} ->> '_' end`;
  const word = `nullif(split_part(${packed}, ' ', ${place + 1}), '')`;
  return `coalesce(${stored} ->> '${name}', ${WORDS[place]?.[1].toSql(word, stored)})`;
}
