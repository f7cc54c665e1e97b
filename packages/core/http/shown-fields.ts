import { asRecord } from '@tradewind/messages/as-record.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { z } from 'zod';
import { listedIn, type RouteSpec } from './spec.ts';

type Showing = Pick<RouteSpec, 'shows'>;

/** Whether a route's answers have a field. */
export function isShown({ shows }: Showing, field: string): boolean {
  return listedIn(shows)?.includes(field) ?? true;
}

/** Returns a row, a state, an input or an event's data with only the fields that a route shows. */
export function toShown(route: Showing, thing: unknown): unknown {
  if (!listedIn(route.shows)) return thing;
  return Object.fromEntries(Object.entries(asRecord(thing)).filter(([field]) => isShown(route, field)));
}

/** Returns the schema of what `toShown` makes of an object with these fields; undefined if the route shows all. */
export function shownSchema(route: Showing, shape: z.ZodRawShape): z.ZodObject | undefined {
  return listedIn(route.shows) && z.strictObject(toShown(route, shape) as z.ZodRawShape);
}

/**
 * Refuses a `shows` that names no field of what the route answers with.
 * @param what has these fields, such as `the view status`.
 */
export function checkShown({ path, shows }: RouteSpec, fields: readonly string[], what: string): void {
  const stray = listedIn(shows)?.find((field) => !fields.includes(field));
  if (stray !== undefined) refuseDeclaration(`${path} shows ${stray}, which is not a field of ${what}`);
}
