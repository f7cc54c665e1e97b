import { isStorableText } from '@tradewind/messages/storable-text.ts';
import { storeErrors, type AppendEffects, type StoredResponse, type StreamWrite } from './port.ts';

/**
 * The largest event or task. It is below the log's own limit, leaving room for what its adapter adds, so every stored
 * event can be published.
 */
const MAX_MESSAGE_BYTES = 900_000;
const MAX_NAME = 256;

/** Matches NUL or half a surrogate pair as JSON.stringify escapes them, after an even number of backslashes. */
const UNSTORABLE = /(?<!\\)(?:\\\\)*\\u(?:0000|d[89a-f][0-9a-f]{2})/;

/**
 * Serialises a value as JSON, with null for undefined.
 * @throws CodedError `event-invalid` if the value is not JSON, or a database cannot store it.
 */
export function storableJson(value: unknown, what: string): string {
  const json = stringify(value, what);
  if (json.includes('\\u') && UNSTORABLE.test(json))
    throw invalid(`${what} has NUL or half a surrogate pair in a string`);
  return json;
}

/**
 * Serialises an event or task as JSON.
 * @throws CodedError `event-invalid` also if it is over the size limit.
 */
export function storableMessageJson(value: unknown, what: string): string {
  const json = storableJson(value, what);
  if (json.length * 3 > MAX_MESSAGE_BYTES && Buffer.byteLength(json) > MAX_MESSAGE_BYTES)
    throw storeErrors.error('event-invalid', `${what} is over ${MAX_MESSAGE_BYTES} bytes`, {
      details: { maxBytes: MAX_MESSAGE_BYTES },
    });
  return json;
}

/**
 * Validates the names in an append.
 * @throws CodedError `event-invalid` if one cannot be stored, or a stream is written twice.
 */
export function checkNames(writes: StreamWrite[], effects: AppendEffects): void {
  for (const { stream } of writes) checkName(stream, 'stream name');
  if (writes.length > 1 && new Set(writes.map((write) => write.stream)).size < writes.length)
    throw invalid('a stream is written twice in one append');
  forEachName(effects, (name) => checkName(name, 'name'));
  const { levels = [] } = effects;
  if (levels.length > 1 && new Set(levels.map(({ name }) => name)).size < levels.length)
    throw invalid('a level is changed twice in one append');
}

function forEachName({ inbox, response, tasks, timers, levels }: AppendEffects, visit: (name: string) => void): void {
  if (inbox) [inbox.consumer, inbox.messageId].forEach(visit);
  if (response) [response.scope, response.key, response.fingerprint].forEach(visit);
  tasks?.forEach(({ exchange, routingKey }) => [exchange, routingKey].forEach(visit));
  timers?.set?.forEach(({ id }) => visit(id));
  timers?.clear?.forEach(visit);
  levels?.forEach(({ name }) => visit(name));
}

function checkName(name: string, what: string): void {
  if (name.length > MAX_NAME) throw invalid(`${what}: ${name.slice(0, 40)}… is over ${MAX_NAME} characters`);
  if (!isStorableText(name)) throw invalid(`${what} has NUL or half a surrogate pair in it`);
}

function stringify(value: unknown, what: string): string {
  try {
    return JSON.stringify(value ?? null);
  } catch (cause) {
    throw storeErrors.error('event-invalid', `${what} is not JSON`, { cause });
  }
}

function invalid(detail: string): Error {
  return storeErrors.error('event-invalid', detail);
}

/** Returns the fields of a response that are stored. */
export function rowOf({ scope, key, fingerprint, status, headers, body, at }: StoredResponse): StoredResponse {
  return { scope, key, fingerprint, status, headers, body, at };
}
