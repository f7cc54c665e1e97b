import { isObject, mapMembers, type Json, type JsonObject } from '../json.ts';

const PROSE = new Set(['description', 'summary', 'title', 'example', 'examples', '$schema', '$id', '$comment']);
/** Keywords whose members have names that the author chose: a property may well be called `title`. */
const NAMED = new Set(['properties', 'patternProperties', 'definitions', '$defs', 'schemas', 'headers', 'paths']);
/** Keywords whose value is data, not a schema. */
const DATA = new Set(['default', 'const', 'enum']);

/** Strips the descriptions and titles from a schema or a document, since they may change freely. */
export function withoutProse(document: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.entries(document)
      .filter(([keyword]) => !PROSE.has(keyword))
      .map(([keyword, value]) => {
        if (DATA.has(keyword)) return [keyword, value];
        return [keyword, NAMED.has(keyword) && isObject(value) ? mapMembers(value, strip) : strip(value)];
      }),
  );
}

function strip(value: Json | undefined): Json | undefined {
  if (Array.isArray(value)) return value.map((each) => strip(each) ?? null);
  return isObject(value) ? withoutProse(value) : value;
}
