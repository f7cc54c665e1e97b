import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { validate } from '@tradewind/chassis/http/validation.ts';
import { z } from 'zod';
import { fromText } from '../../http/from-text.ts';
import type { RouteSpec } from '../../http/route.ts';
import { paging } from '../../views/reading/paging.ts';
import type { Query } from './definition.ts';

const listing = {
  ...paging,
  format: z
    .enum(['json', 'csv'])
    .optional()
    .meta({ description: '`csv` gives all rows as a file, as `Accept: text/csv` does.' }),
};

/** Lists the parameters that the route of a query has besides the query's input. */
export const reservedParameters = (single: boolean): string[] => (single ? ['after'] : Object.keys(listing));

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
