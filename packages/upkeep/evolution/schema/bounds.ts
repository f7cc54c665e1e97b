import type { Schema } from './describe.ts';

/**
 * Values that a writer may write and a reader refuses, such as `numbers above 10`; or why that cannot be determined.
 */
export type Excess = { allows: string } | { unknown: string };

/** Compares the limits of two single alternatives of the type `number`. */
export function numberExcess(written: Schema, reader: Schema): Excess[] {
  const { const: value } = written;
  const writer: Schema =
    typeof value === 'number'
      ? { type: Number.isInteger(value) ? 'integer' : 'number', minimum: value, maximum: value, multipleOf: value }
      : written;
  if (reader.type === 'integer' && writer.type !== 'integer') return [{ allows: 'fractions' }];
  const step = Number(writer.multipleOf ?? (writer.type === 'integer' ? 1 : NaN));
  const isOffStep = reader.multipleOf !== undefined && step % Number(reader.multipleOf) !== 0;
  return [
    ...beyond(upperBound(writer, -1), upperBound(reader, -1), -1),
    ...beyond(upperBound(writer, 1), upperBound(reader, 1), 1),
    ...(isOffStep ? [{ allows: `numbers that are not multiples of ${Number(reader.multipleOf)}` }] : []),
  ];
}

interface Bound {
  limit: number;
  excluded: boolean;
}

/** Returns the upper bound of the values times `sign`, so that -1 gives the lower bound. */
function upperBound(schema: Schema, sign: 1 | -1): Bound {
  const [closed, open] =
    sign > 0 ? [schema.maximum, schema.exclusiveMaximum] : [schema.minimum, schema.exclusiveMinimum];
  const [upTo = Infinity, below = Infinity] = [closed, open].map((each) =>
    typeof each === 'number' ? each * sign : Infinity,
  );
  if (schema.type === 'integer') return { limit: Math.min(Math.floor(upTo), Math.ceil(below) - 1), excluded: false };
  return { limit: Math.min(upTo, below), excluded: below <= upTo };
}

function beyond(writer: Bound, reader: Bound, sign: 1 | -1): Excess[] {
  const fits = writer.limit < reader.limit || (writer.limit === reader.limit && (writer.excluded || !reader.excluded));
  if (fits || reader.limit === Infinity) return [];
  const [side, limit] = [sign > 0 ? 'above' : 'below', reader.limit * sign];
  return [{ allows: reader.excluded ? `${limit} and numbers ${side} it` : `numbers ${side} ${limit}` }];
}

/** Compares the limits of two single alternatives of the type `string`. */
export function textExcess(writer: Schema, reader: Schema): Excess[] {
  const formats = (reader['x-formats'] ?? []).filter((each) => !writer['x-formats']?.includes(each));
  const { const: value } = writer;
  if (typeof value === 'string') {
    if (formats.length > 0) return [{ unknown: `whether ${JSON.stringify(value)} has the format ${formats[0]}` }];
    const { length } = [...value];
    const matches = patternsOf(reader).every((pattern) => new RegExp(pattern).test(value));
    const fits = matches && lengthExcess({ minLength: length, maxLength: length }, reader, 'Length').length === 0;
    return fits ? [] : [{ allows: JSON.stringify(value) }];
  }
  const patterns = patternsOf(reader).filter((each) => !keepsTo(writer, each, reader));
  const [demand] = [...formats.map((each) => `the format ${each}`), ...patterns.map((each) => `the pattern /${each}/`)];
  const lengths = lengthExcess(writer, reader, 'Length');
  if (!demand) return lengths;
  const isFree = patternsOf(writer).length === 0 && !writer['x-formats'];
  return [
    ...lengths,
    isFree ? { allows: `text without ${demand}` } : { unknown: 'whether one pattern or format includes the other' },
  ];
}

/**
 * Whether a writer's strings all match a reader's pattern. A regular expression with flags has the same `pattern` as
 * one without, but may match more.
 */
function keepsTo(writer: Schema, pattern: string, reader: Schema): boolean {
  const flagged = (writer['x-formats'] ?? []).filter((each) => each.includes(` /${pattern}/`));
  return patternsOf(writer).includes(pattern) && flagged.every((each) => reader['x-formats']?.includes(each));
}

export function patternsOf({ pattern, allOf = [] }: Schema): string[] {
  return [pattern, ...allOf.map((each) => each.pattern)].filter((each) => typeof each === 'string');
}

/** Compares `minLength` and `maxLength`, or `minItems` and `maxItems`. */
export function lengthExcess(writer: Schema, reader: Schema, of: 'Length' | 'Items'): Excess[] {
  const unit = of === 'Length' ? 'characters' : 'items';
  const least = (schema: Schema) => Number(schema[`min${of}`] ?? 0);
  const most = (schema: Schema) => Number(schema[`max${of}`] ?? Infinity);
  return [
    ...(least(writer) < least(reader) ? [{ allows: `fewer than ${least(reader)} ${unit}` }] : []),
    ...(most(writer) > most(reader) ? [{ allows: `more than ${most(reader)} ${unit}` }] : []),
  ];
}
