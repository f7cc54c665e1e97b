import { innerSchemas } from '@tradewind/messages/conversions.ts';
import { z } from 'zod';

/** What to write in the place of each type that JSON and URLs do not have. */
const NOT_IN_JSON: Record<string, string> = {
  date: 'z.iso.datetime(), or z.coerce.date()',
  bigint: 'int64',
  set: 'z.array(…)',
  map: 'z.record(…)',
  file: 'a router',
};

type Step = (schema: z.ZodType) => [string | undefined, z.ZodType][];

function search(schema: z.ZodType, isFound: (each: z.ZodType) => boolean, step: Step) {
  const open = new Map([[schema, 'its body']]);
  for (const [each, field] of open) {
    if (isFound(each)) return { field, schema: each };
    // A lazy schema may make a new one at each call, so the search ends somewhere.
    if (open.size >= 10_000) continue;
    for (const [name = field, inner] of step(each)) if (!open.has(inner)) open.set(inner, name);
  }
  return undefined;
}

/** Says which field of a request takes a type that no client can send, and what to write instead. */
export function findUnsendable(schema: z.ZodType): string | undefined {
  const isUnsendable = ({ def }: z.ZodType) => Object.hasOwn(NOT_IN_JSON, def.type) && !('coerce' in def && def.coerce);
  // Only the first schema of a pipe gets the request, and another option of a union may fit.
  const step: Step = (each) =>
    each instanceof z.ZodPipe
      ? [[undefined, each.in as z.ZodType]]
      : each.def.type === 'union'
        ? []
        : innerSchemas(each);
  const found = search(schema, isUnsendable, step);
  const type = found?.schema.def.type ?? '';
  return found && `takes a z.${type}() for ${found.field}, which no request can have: use ${NOT_IN_JSON[type]}`;
}

const hasDefault = ({ def }: z.ZodType) => def.type === 'default' || def.type === 'prefault';
/** The items of a list replace the former ones as a whole, so they may have defaults. */
const outsideOfLists: Step = (each) => (each.def.type === 'array' ? [] : innerSchemas(each));

/** Finds a field that gets a value although the sender has left it out. */
export function findDefault(schema: z.ZodType): string | undefined {
  return search(schema, hasDefault, outsideOfLists)?.field;
}

/** Finds a field with a default that `partial()` has made optional. It still gets that default. */
export function findDefaultOfPartial(schema: z.ZodType): string | undefined {
  const isPartial = (each: z.ZodType) => each instanceof z.ZodOptional && hasDefault(each.unwrap() as z.ZodType);
  return search(schema, isPartial, outsideOfLists)?.field;
}

const MAY_BE_OTHER = new Set([...Object.keys(NOT_IN_JSON), 'any', 'unknown', 'custom', 'transform']);
const plainness = new WeakMap<z.ZodType, boolean>();

/** Whether all values of a schema are JSON as they are. */
export function isPlainJson(schema: z.ZodType): boolean {
  const isPlain = plainness.get(schema) ?? !search(schema, ({ def }) => MAY_BE_OTHER.has(def.type), innerSchemas);
  plainness.set(schema, isPlain);
  return isPlain;
}
