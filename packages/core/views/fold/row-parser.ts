import { asRecord } from '@tradewind/messages/as-record.ts';
import { conversionsIn, isFixedPoint, safeParseOnce, withoutConversions } from '@tradewind/messages/conversions.ts';
import type { z } from 'zod';

type Row = Record<string, unknown>;

/** Calls a view's handler again with another row before the event. */
type Refold = (before: Row) => unknown;

/**
 * Creates the function that parses what a view's handler returns, so that each conversion of the row's schema runs once.
 * One that an event has does not run again. Any other runs on a value from the event, and not on one that the handler
 * keeps from the row.
 * @param events the schemas of the events that the view folds.
 */
export function createRowParser(schema: z.ZodObject, events: readonly z.ZodType[]) {
  const passed = () => events;
  const { shape } = withoutConversions(schema, events) as z.ZodObject;
  const converting = Object.entries<z.ZodType>(shape).filter(([, field]) => conversionsIn(field).length > 0);
  return (after: unknown, stored: string | undefined, refold: Refold): z.ZodSafeParseResult<unknown> => {
    if (converting.length === 0 || stored === undefined) return safeParseOnce(schema, after, passed);
    const kept = converting.filter(([name, field]) => isKept({ name, field, stored, refold }, asRecord(after)[name]));
    const settled = Object.fromEntries(kept.map(([name, field]) => [name, withoutConversions(field)]));
    return safeParseOnce(schema.clone({ ...schema.def, shape: { ...schema.shape, ...settled } }), after, passed);
  };
}

/**
 * Whether a handler has taken a field's value from the row. An equal value may also come from the event, which shows
 * when the handler is asked again without the field.
 * @throws TypeError if the handler has computed another value from the converted one.
 */
function isKept(
  { name, field, stored, refold }: { name: string; field: z.ZodType; stored: string; refold: Refold },
  value: unknown,
): boolean {
  const { [name]: before, ...others } = JSON.parse(stored) as Row;
  const isValue = (other: unknown) => JSON.stringify(other) === JSON.stringify(value);
  if (before === undefined || isFixedPoint(field, before)) return false;
  if (isValue(attempt(() => asRecord(refold(others))[name]))) return false;
  if (isValue(before)) return true;
  throw new TypeError(
    `the row's schema converts ${name}, which the handler computes from its converted value: convert it in the handler`,
  );
}

function attempt(work: () => unknown): unknown {
  try {
    return work();
  } catch {
    return undefined;
  }
}
