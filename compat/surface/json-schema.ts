import { isObject, mapMembers, type Json, type JsonObject } from '@tradewind/evolution/json.ts';
import { followReference } from '@tradewind/evolution/schema/variants.ts';

/** Replaces each `$ref` with its target. A reference inside its own target becomes the schema of any value. */
export function inlineReferences(document: JsonObject): JsonObject {
  const inline = (value: Json | undefined, open: string[]): Json | undefined => {
    if (Array.isArray(value)) return value.map((each) => inline(each, open) ?? null);
    if (!isObject(value)) return value;
    const { $ref: reference, ...siblings } = value;
    if (typeof reference !== 'string') return mapMembers(value, (member) => inline(member, open));
    if (open.includes(reference)) return {};
    return inline({ ...followReference(document, reference), ...siblings }, [...open, reference]);
  };
  return mapMembers(document, (member) => inline(member, []));
}
