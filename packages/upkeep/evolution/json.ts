export type Json = string | number | boolean | null | Json[] | JsonObject;
export interface JsonObject {
  [name: string]: Json | undefined;
}

export function isObject(value: Json | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function mapMembers(
  object: JsonObject,
  map: (member: Json | undefined, name: string) => Json | undefined,
): JsonObject {
  return Object.fromEntries(Object.entries(object).map(([name, member]) => [name, map(member, name)]));
}

const WIDTH = 200;

/** Formats JSON for files that are read in diffs: keys are sorted, and a value that fits on one line gets one line. */
export function formatJson(value: Json, indent = ''): string {
  const line = JSON.stringify(sortKeys(value));
  if (line.length <= WIDTH || typeof value !== 'object' || value === null) return line;
  const inner = `${indent} `;
  if (Array.isArray(value)) return `[\n${value.map((each) => inner + formatJson(each, inner)).join(',\n')}\n${indent}]`;
  const members = sortedMembers(value).map(
    ([name, member]) => `${inner}${JSON.stringify(name)}: ${formatJson(member, inner)}`,
  );
  return `{\n${members.join(',\n')}\n${indent}}`;
}

/** Returns the same value with the keys of each object in order, so that equal values have equal JSON. */
export function sortKeys(value: Json): Json {
  if (Array.isArray(value)) return value.map(sortKeys);
  if (!isObject(value)) return value;
  return Object.fromEntries(sortedMembers(value).map(([name, member]) => [name, sortKeys(member)]));
}

function sortedMembers(object: Record<string, Json | undefined>): [string, Json][] {
  return Object.entries(object)
    .filter((member): member is [string, Json] => member[1] !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1));
}
