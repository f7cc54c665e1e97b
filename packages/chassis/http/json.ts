import { parseExactJson } from '@tradewind/messages/large-integers.ts';
import { requestInvalid, jsonPointer } from './validation.ts';
import { Problem } from './problem.ts';

/**
 * The deepest nesting that JSON may have, which is more than any schema needs. It keeps recursive functions from
 * overflowing the stack.
 */
const MAX_DEPTH = 32;
/** The most memory that a parsed body may take beside its texts. `{},` has three bytes, and takes more than twenty times as many. */
const MAX_PARSED_BYTES = 32_000_000;
const [VALUE_BYTES, CONTAINER_BYTES] = [16, 64];
/** Keys that can lead to prototype pollution. */
const RESERVED = new Set(['__proto__', 'constructor', 'prototype']);

const utf8 = new TextDecoder('utf-8', { fatal: true });

/**
 * Parses JSON into a value that is safe to store and to hash.
 * @throws Problem `malformed-json` · `body-too-large` for too many values · `request-invalid` for valid JSON that is unsafe: duplicate or reserved keys, deep
 *   nesting, numbers out of range, strings with NUL or half a surrogate pair
 */
export function parseJson(bytes: Uint8Array): unknown {
  const text = decode(bytes);
  checkParsedSize(text);
  let value: unknown;
  try {
    value = parseExactJson(text);
  } catch {
    throw new Problem('malformed-json', 'The body is not valid JSON.');
  }
  checkKeys(text);
  checkStorable(value, 'body');
  return value;
}

/**
 * Checks that every string, key and number in a value can be stored.
 * @throws Problem `request-invalid`
 */
export function checkStorable(value: unknown, root: string): void {
  const fault = findUnstorable(value);
  if (fault) throw requestInvalid([{ pointer: jsonPointer([root, ...fault.at]), detail: fault.detail }]);
}

interface UnstorableValue {
  at: string[];
  detail: string;
}

function findUnstorable(value: unknown): UnstorableValue | undefined {
  if (typeof value === 'string') return findUnstorableText(value);
  if (typeof value === 'number')
    return Number.isFinite(value) ? undefined : { at: [], detail: 'The number is out of range.' };
  if (typeof value !== 'object' || value === null) return undefined;
  return findUnstorableIn(value as Record<string, unknown>);
}

function findUnstorableIn(container: Record<string | number, unknown>): UnstorableValue | undefined {
  for (const key of Array.isArray(container) ? container.keys() : Object.keys(container)) {
    const fault = (typeof key === 'string' ? findUnstorableText(key) : undefined) ?? findUnstorable(container[key]);
    if (fault) return { at: [String(key), ...fault.at], detail: fault.detail };
  }
  return undefined;
}

/** Estimates the memory of a text's values without parsing it, and stops as soon as that is too much. */
function checkParsedSize(text: string): void {
  if (text.length * CONTAINER_BYTES <= MAX_PARSED_BYTES) return;
  for (let at = 0, bytes = 0; at < text.length; at += 1) {
    const mark = text[at];
    if (mark === '"') at = findClosingQuote(text, at);
    else if (mark === ',') bytes += VALUE_BYTES;
    else if (mark === '{' || mark === '[') bytes += CONTAINER_BYTES;
    if (bytes > MAX_PARSED_BYTES)
      throw new Problem('body-too-large', 'The body has too many values. Send them in several requests.');
  }
}

function findUnstorableText(text: string): UnstorableValue | undefined {
  if (text.includes('\0')) return { at: [], detail: 'A string holds the character NUL.' };
  return text.isWellFormed() ? undefined : { at: [], detail: 'A string holds half a surrogate pair.' };
}

function decode(bytes: Uint8Array): string {
  try {
    return utf8.decode(bytes);
  } catch {
    throw new Problem('malformed-json', 'The body is not valid UTF-8.');
  }
}

/** The stack of open JSON containers: for each object its keys so far, and undefined for each array. */
type OpenContainers = (Set<string> | undefined)[];

/** Scans valid JSON for duplicate and reserved keys. A string after `{`, or after `,` in an object, is a key. */
function checkKeys(text: string): void {
  const open: OpenContainers = [];
  let keyNext = false;
  for (let at = 0; at < text.length; at += 1) {
    if (text[at] === '"') {
      const end = findClosingQuote(text, at);
      if (keyNext) checkKey(text.slice(at, end + 1), open.at(-1));
      keyNext = false;
      at = end;
    } else keyNext = isKeyNext(text[at], open) ?? keyNext;
  }
}

/** Whether the next string is an object key; undefined if `mark` is neither a bracket nor a comma. */
function isKeyNext(mark: string | undefined, open: OpenContainers): boolean | undefined {
  if (mark === ',') return open.at(-1) !== undefined;
  if (mark === '{' || mark === '[') {
    if (open.length === MAX_DEPTH)
      throw requestInvalid([{ pointer: '/body', detail: `The body is nested deeper than ${MAX_DEPTH} levels.` }]);
    open.push(mark === '{' ? new Set() : undefined);
    return mark === '{';
  }
  if (mark !== '}' && mark !== ']') return undefined;
  open.pop();
  return false;
}

/** @returns the length of the text if the string does not end */
function findClosingQuote(text: string, opening: number): number {
  for (let end = opening; ;) {
    end = text.indexOf('"', end + 1);
    if (end < 0) return text.length;
    let backslashes = 0;
    while (text[end - 1 - backslashes] === '\\') backslashes += 1;
    if (backslashes % 2 === 0) return end;
  }
}

function checkKey(token: string, seen: Set<string> | undefined): void {
  const key = token.includes('\\') ? String(JSON.parse(token)) : token.slice(1, -1);
  if (RESERVED.has(key)) throw requestInvalid([{ pointer: '/body', detail: `The key ${key} is reserved.` }]);
  if (seen?.has(key)) throw requestInvalid([{ pointer: '/body', detail: `An object has the key ${key} twice.` }]);
  seen?.add(key);
}
