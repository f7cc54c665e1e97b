import { z } from 'zod';

/** Compiling a schema costs about as much as this many checks save. */
export const USES_BEFORE_COMPILING = 100;

/** The number of uses of each schema, and then its compiled form. */
const known = new WeakMap<z.ZodType, number | z.ZodType>();

/**
 * Returns a schema to check one value with. Once a schema is in frequent use, that is zod's compiled form of it, which gives the
 * same results faster.
 * @param schema has no conversions, since the compiled form parses an invalid value twice.
 */
export function compiledIfHot(schema: z.ZodType): z.ZodType {
  const found = known.get(schema) ?? 0;
  if (typeof found !== 'number') return found;
  known.set(schema, found < USES_BEFORE_COMPILING ? found + 1 : compile(schema));
  return schema;
}

/** The compiler reads the inner parts of a schema, so it must not get one of another copy of zod, which a project may have. */
function compile(schema: z.ZodType): z.ZodType {
  return schema._zod.version === z.core.version ? z.compile(schema) : schema;
}
