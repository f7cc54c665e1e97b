import type { PersonalField, Replace } from '@tradewind/messages/personal.ts';
import { isSealed } from './cipher.ts';

/**
 * Replaces the sealed values in data that has no schema. A value opens only with its field, which is found by the value's key.
 * What has no sealed value is not copied.
 * @throws TypeError if no personal field has that key
 */
export function replaceSealed(fields: readonly PersonalField[], data: unknown, replace: Replace, key = ''): unknown {
  if (isSealed(data)) {
    const field = fields.find(({ name }) => name === key);
    if (!field) throw new TypeError(`a sealed value is kept as ${key}, which is not the name of a personal field`);
    return replace({ field, subject: data.subject, value: data });
  }
  if (typeof data !== 'object' || data === null) return data;
  const entries = Object.entries(data);
  const values = entries.map(([name, each]) => replaceSealed(fields, each, replace, Array.isArray(data) ? key : name));
  if (entries.every(([, each], at) => each === values[at])) return data;
  return Array.isArray(data) ? values : Object.fromEntries(entries.map(([name], at) => [name, values[at]]));
}
