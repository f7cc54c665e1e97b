import { schemasOfField } from '@tradewind/chassis/http/query-style.ts';
import { z } from 'zod';

/** A URL has only texts, so a parameter becomes the first of its readings that fits. A form's empty field is no value. */
export function fromText(schema: z.ZodType): z.ZodType {
  return z.preprocess((given) => read(schema, given), schema);
}

function read(schema: z.core.$ZodType, given: unknown): unknown {
  if (given === undefined || given === null) return given;
  if (typeof given === 'object' && !Array.isArray(given)) return readFields(schema, given);
  const texts = [given].flat();
  const readings = [...(given === '' ? [undefined] : []), given, toLiteral(given), texts, texts.map(toLiteral)];
  // `z.coerce.boolean()` takes the text "false" for true.
  if (given === 'false' && z.safeParse(schema, false).data === false) return false;
  const at = readings.findIndex((each) => z.safeParse(schema, each).success);
  return at >= 0 ? readings[at] : (readings.find((each) => hasType(schema, each)) ?? given);
}

/** Reads each field of an object, such as `filter[limit]=3`, as a parameter of its own. */
function readFields(schema: z.core.$ZodType, given: object): object {
  const fields = Object.entries(given).map(([name, value]: [string, unknown]) => {
    const schemas = schemasOfField(schema, name);
    const [first] = schemas;
    return [name, first ? read(schemas.length > 1 ? z.union(schemas) : first, value) : value] as const;
  });
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

/** Whether a value that does not fit at least has the right type, so that its error says what else is wrong. */
function hasType(schema: z.core.$ZodType, value: unknown): boolean {
  return !z.safeParse(schema, value).error?.issues.some(({ code }) => code === 'invalid_type');
}

function toLiteral(text: unknown): unknown {
  if (text === 'true' || text === 'false') return text === 'true';
  return typeof text === 'string' && /^-?\d+(\.\d+)?(e[+-]?\d+)?$/.test(text) ? Number(text) : text;
}
