import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { validate } from '@tradewind/chassis/http/validation.ts';
import type { RouteSpec } from '@tradewind/declaration/routes/route.ts';
import { paging } from '@tradewind/views/reading/paging.ts';
import { z } from 'zod';
import type { Query } from './definition.ts';

const listing = {
  ...paging,
  format: z
    .enum(['json', 'csv'])
    .optional()
    .meta({ description: '`csv` gives all rows as a file, as `Accept: text/csv` does.' }),
};

export const RESERVED_PARAMETERS = Object.keys(listing);

export type Listing = z.output<z.ZodObject<typeof listing>>;

/** Returns the schemas of a route's path and query string. Together they have the query's input. */
export function parametersOf({ input, single }: Query, { params, owner }: RouteSpec) {
  const fields = Object.entries(input.shape as Record<string, z.ZodType>).map(([name, schema]) => {
    const isFilledIn = name === owner && !params.includes(name);
    return [name, fromText(isFilledIn ? schema.optional() : schema)] as const;
  });
  const shapeOf = (isInPath: boolean) =>
    Object.fromEntries(fields.filter(([name]) => params.includes(name) === isInPath));
  return {
    ...(params.length > 0 && { params: z.strictObject(shapeOf(true)) }),
    query: z.strictObject({ ...shapeOf(false), ...(single ? { after: paging.after } : listing) }),
  };
}

/**
 * Fills in the owner, and applies the rules that the input's schema has across its fields.
 * @throws Problem `forbidden` · `request-invalid`
 */
export function completeInput(
  { input }: Query,
  { owner }: RouteSpec,
  fields: Record<string, unknown>,
  caller: Caller,
): unknown {
  const all = { ...fields };
  if (owner !== undefined && owner in input.shape) {
    const own = caller.role === 'customer' ? caller.customerId : undefined;
    all[owner] ??= validate(z.object({ [owner]: fromText(input.shape[owner]) }), { [owner]: own }, 'query')[owner];
    if (own !== undefined && String(all[owner]) !== own)
      throw new Problem('forbidden', `${owner} must be your own id.`);
  }
  return validate(z.unknown().check(...((input.def.checks ?? []) as never[])), all, 'query');
}

/** A URL has only texts, so a parameter becomes the first of its readings that fits. A form's empty field is no value. */
function fromText(schema: z.ZodType): z.ZodType {
  return z.preprocess((given) => {
    const texts = [given].flat();
    const readings = [...(given === '' ? [undefined] : []), given, toLiteral(given), texts, texts.map(toLiteral)];
    // `z.coerce.boolean()` takes the text "false" for true.
    if (given === 'false' && schema.safeParse(false).data === false) return false;
    const at = readings.findIndex((each) => schema.safeParse(each).success);
    return at >= 0 ? readings[at] : (readings.find((each) => hasType(schema, each)) ?? given);
  }, schema);
}

/** Whether a value that does not fit at least has the right type, so that its error says what else is wrong. */
function hasType(schema: z.ZodType, value: unknown): boolean {
  return !schema.safeParse(value).error?.issues.some(({ code }) => code === 'invalid_type');
}

function toLiteral(text: unknown): unknown {
  if (text === 'true' || text === 'false') return text === 'true';
  return typeof text === 'string' && /^-?\d+(\.\d+)?(e[+-]?\d+)?$/.test(text) ? Number(text) : text;
}
