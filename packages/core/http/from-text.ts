import { z } from 'zod';

/** A URL has only texts, so a parameter becomes the first of its readings that fits. A form's empty field is no value. */
export function fromText(schema: z.ZodType): z.ZodType {
  return z.preprocess((given) => {
    if (given === undefined) return given;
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
