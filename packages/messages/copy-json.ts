/** Data that is nested deeper than this may be circular, which `JSON.stringify` reports. */
const MAX_DEPTH = 64;
/** Stands for the copy of data that JSON would change. */
const NOT_PLAIN = Symbol('not plain');

/**
 * Returns what `JSON.parse` makes of a value's JSON; undefined if the value has none. Plain data is copied without the
 * text, which is several times faster.
 * @param replacer is given to `JSON.stringify` if the value has more than plain data, such as an instance of a class.
 * @throws as `JSON.stringify`
 */
export function copyJson(value: unknown, replacer?: (field: string, value: unknown) => unknown): unknown {
  const copy = copyPlain(value, 0);
  if (copy !== NOT_PLAIN) return copy;
  const json = JSON.stringify(value, replacer) as string | undefined;
  return json === undefined ? undefined : JSON.parse(json);
}

/** Copies a message, whose attributes are plain values. That is quicker than `copyJson`, which builds an object key by key. */
export function copyMessage<Message extends { data: unknown }>(message: Message): Message {
  return { ...message, data: copyJson(message.data) };
}

function copyPlain(value: unknown, depth: number): unknown {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  // Adding zero turns -0 into 0, as JSON does.
  if (typeof value === 'number') return Number.isFinite(value) ? value + 0 : NOT_PLAIN;
  if (typeof value !== 'object' || depth > MAX_DEPTH || 'toJSON' in value) return NOT_PLAIN;
  return Array.isArray(value) ? copyItems(value, depth + 1) : copyFields(value as Record<string, unknown>, depth + 1);
}

function copyItems(items: unknown[], depth: number): unknown {
  const copy = new Array<unknown>(items.length);
  for (let at = 0; at < items.length; at += 1) {
    const inner = copyPlain(items[at], depth);
    if (inner === NOT_PLAIN) return NOT_PLAIN;
    copy[at] = inner;
  }
  return copy;
}

function copyFields(fields: Record<string, unknown>, depth: number): unknown {
  if (Object.getPrototypeOf(fields) !== Object.prototype) return NOT_PLAIN;
  const copy: Record<string, unknown> = {};
  for (const name in fields) {
    if (!Object.hasOwn(fields, name)) continue;
    const field = fields[name];
    if (field === undefined) continue;
    const inner = copyPlain(field, depth);
    if (inner === NOT_PLAIN || name === '__proto__') return NOT_PLAIN;
    copy[name] = inner;
  }
  return copy;
}
