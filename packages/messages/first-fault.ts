import { z } from 'zod';
import { withInner } from './conversions.ts';

const variants = new WeakMap<z.ZodType, z.ZodType>();

/**
 * Checks a value, and ends each list at its first item that does not fit. A full check describes every such item, which for
 * a long list takes a hundred times its memory.
 * @returns undefined if the value fits
 */
export function findFirstFaults(schema: z.ZodType, value: unknown): z.ZodError | undefined {
  const variant = variants.get(schema) ?? stoppingEarly(schema, new Map());
  variants.set(schema, variant);
  return variant.safeParse(value, { abortEarly: true } as never).error;
}

/** @param around the result for each schema around this one, to which a recursive schema leads back. */
function stoppingEarly(schema: z.ZodType, around: Map<z.ZodType, () => z.ZodType>): z.ZodType {
  const recursion = around.get(schema);
  if (recursion) return z.lazy(recursion);
  const inside = new Map(around).set(schema, () => result);
  const next = (inner: z.ZodType) => stoppingEarly(inner, inside);
  const result = withInner(schema, schema.def.type === 'array' ? (item) => next(item).check(stopAtFault) : next);
  return result;
}

/** Zod by itself ends a list only at an item of the wrong type. */
function stopAtFault(checked: z.core.ParsePayload): void {
  if (checked.issues.length > 0) checked.aborted = true;
}
