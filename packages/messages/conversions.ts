import { z } from 'zod';
import { compiledIfHot } from './compiled-schemas.ts';
import { behaviourOf, type Convert } from './behaviour.ts';
import { refuseAndGoOn } from './refusals.ts';

/**
 * A part of a schema that runs the user's code to change a value, such as euros to cents: `transform`, `preprocess`,
 * `codec` or `overwrite`. Running it twice gives a wrong value, unlike a default or zod's own `trim`.
 */
export interface Conversion {
  /** The name of the nearest field around the conversion; empty if it converts a whole message. */
  field: string;
  convert: Convert;
}

/** The parts of zod's definitions that convert a value, or lead to other schemas. */
interface Definition extends Partial<Record<(typeof ONE_INNER)[number], z.ZodType>> {
  type: string;
  coerce?: boolean;
  transform?: Convert;
  checks?: z.core.$ZodCheck<never>[];
  shape?: Record<string, z.ZodType>;
  options?: z.ZodType[];
  items?: z.ZodType[];
}

const ONE_INNER = [
  'innerType',
  'in',
  'out',
  'left',
  'right',
  'element',
  'keyType',
  'valueType',
  'rest',
  'catchall',
] as const;
const definitionOf = (schema: z.ZodType) => schema.def as Definition;

/** The source text of zod's own changes to a text. A second run of these changes nothing. */
const OWN_OF_ZOD = new Set(checksOf(z.string().trim().toLowerCase().toUpperCase().normalize().slugify()).map(String));
/** Stands for the function of a pipe into `z.coerce`. */
const COERCE: Convert = (value) => value;
/** Stands for the result of a `transform`, of which zod knows nothing. */
const ANY_RESULT = z.any();

/** Schemas that are nested deeper than this are taken for recursive ones. */
const MAX_NESTING = 64;

const conversionsBySchema = new WeakMap<z.ZodType, Conversion[]>();
const variantsBySchema = new WeakMap<z.ZodType, Map<string, z.ZodType>>();

/** Lists the conversions of a schema. */
export function conversionsIn(schema: z.ZodType): Conversion[] {
  const known = conversionsBySchema.get(schema);
  if (known) return known;
  const found: Conversion[] = [];
  const visit = (each: z.ZodType, field: string, around: z.ZodType[]): void => {
    if (around.includes(each) || around.length > MAX_NESTING) return;
    found.push(...convertersOf(each).map((convert) => ({ field, convert })));
    for (const [name = field, inner] of innerSchemas(each)) visit(inner, name, [...around, each]);
  };
  visit(schema, '', []);
  conversionsBySchema.set(schema, found);
  return found;
}

/**
 * Whether one of these schemas has a conversion too. Two functions count as one if they give the same results for
 * samples, and have the same source text or convert fields of the same name.
 */
export function isConvertedBy(conversion: Conversion, schemas: readonly z.ZodType[]): boolean {
  return schemas.flatMap(conversionsIn).some((other) => countsAsSame(conversion, other));
}

function countsAsSame({ field, convert }: Conversion, other: Conversion): boolean {
  if (other.convert === convert) return true;
  const { results, isTelling } = behaviourOf(convert);
  const looksAlike = String(other.convert) === String(convert) || (isTelling && other.field === field);
  return looksAlike && behaviourOf(other.convert).results === results;
}

/** A schema, with the name of its message or row. */
export interface NamedSchema {
  name: string;
  schema: z.ZodType;
}

/**
 * Refuses a conversion of what the user's code makes, if it would be left out because another function counts as the same.
 * That is a guess, since no samples prove it. A conversion such as rounding runs again in any case.
 * @param sources what the code has got.
 * @throws CodedError `declaration-invalid`
 */
export function checkNoGuess(made: readonly NamedSchema[], sources: readonly NamedSchema[]): void {
  const placed = ({ name, schema }: NamedSchema) =>
    conversionsIn(schema).map((each) => ({ ...each, schema, place: each.field ? `${each.field} in ${name}` : name }));
  const earlier = sources.flatMap(placed);
  for (const own of made.flatMap(placed)) {
    const same = earlier.filter((other) => other.schema !== own.schema && countsAsSame(own, other));
    const guess = same.find(({ field }) => field === own.field) ?? same[0];
    const isSure = earlier.some(({ convert, field }) => convert === own.convert && field === guess?.field);
    if (guess && !isSure && !behaviourOf(own.convert).isIdempotent)
      refuseAndGoOn(
        `the conversion of ${own.place} may be the same as that of ${guess.place}, and must then not run again: give both the same schema or function; if they differ, convert in your own code`,
      );
  }
}

/**
 * Returns a schema without the conversions that a value has been through. It checks what they have produced.
 * @param passed the schemas that the value has passed. By default the result describes what `schema` has produced.
 */
export function withoutConversions(schema: z.ZodType, passed: readonly z.ZodType[] = [schema]): z.ZodType {
  return without(schema, (conversion) => isConvertedBy(conversion, passed));
}

function without(schema: z.ZodType, isDone: IsDone): z.ZodType {
  const done = conversionsIn(schema).map(isDone);
  if (!done.includes(true)) return schema;
  const variants = variantsBySchema.get(schema) ?? new Map<string, z.ZodType>();
  const variant = variants.get(done.join()) ?? rewrite(schema, '', isDone);
  variantsBySchema.set(schema, variants.set(done.join(), variant));
  return variant;
}

/**
 * Parses a value that the user's code has made, so that each conversion runs once in the life of a value.
 * @param passed gives the schemas of the messages that the code got. Their conversions have run already.
 */
export function safeParseOnce(schema: z.ZodType, value: unknown, passed: () => readonly z.ZodType[]) {
  if (conversionsIn(schema).length === 0) return compiledIfHot(schema).safeParse(value);
  const sources = passed();
  const settled = withoutConversions(schema, sources);
  // A conversion such as rounding runs again, since the code may have made a new value, and an old one stays as it is.
  const tidying = without(schema, (each) => isConvertedBy(each, sources) && !behaviourOf(each.convert).isIdempotent);
  const tidied = tidying === settled ? undefined : tidying.safeParse(value);
  if (tidied?.success && isFixedPoint(tidying, tidied.data)) return tidied;
  const once = settled.safeParse(value);
  // The types ask the code for a conversion's result, so a value of that type is taken as one.
  if (!once.error?.issues.some(({ code }) => code === 'invalid_type')) return once;
  const asResult = withoutConversions(schema).safeParse(value);
  return asResult.success ? asResult : once;
}

/** Whether a schema leaves a JSON value as it is. */
export function isFixedPoint(schema: z.ZodType, value: unknown): boolean {
  const { success, data } = schema.safeParse(value);
  return success && JSON.stringify(data) === JSON.stringify(value);
}

/** Returns each function by which a schema itself, and none of its inner schemas, converts. */
function convertersOf(schema: z.ZodType): Convert[] {
  return [converterOfPipe(schema), ...overwritesOf(schema)].filter((each) => each !== undefined);
}

function converterOfPipe(schema: z.ZodType): Convert | undefined {
  const { in: from, out: to, transform } = definitionOf(schema);
  if (!from || !to) return undefined;
  const bare = [from, to].map(definitionOf).find(({ type }) => type === 'transform');
  return transform ?? bare?.transform ?? (definitionOf(to).coerce ? COERCE : undefined);
}

/** Returns the user's function for each check of a schema that overwrites the value, and undefined for each other. */
function overwritesOf(schema: z.ZodType): (Convert | undefined)[] {
  return checksOf(schema).map((convert) => (OWN_OF_ZOD.has(String(convert)) ? undefined : convert));
}

function checksOf(schema: z.ZodType): (Convert | undefined)[] {
  return (definitionOf(schema).checks ?? []).map(({ _zod }) => (_zod.def as { tx?: Convert }).tx);
}

/** Lists the schemas directly inside of a schema, each with its name if it is a field. */
export function innerSchemas(schema: z.ZodType): [string | undefined, z.ZodType][] {
  const definition = definitionOf(schema);
  const { shape = {}, options = [], items = [] } = definition;
  const lazy = schema instanceof z.core.$ZodLazy ? [schema._zod.innerType as z.ZodType] : [];
  const unnamed = [...ONE_INNER.flatMap((key) => definition[key] ?? []), ...options, ...items, ...lazy];
  return [...Object.entries(shape), ...unnamed.map((each): [undefined, z.ZodType] => [undefined, each])];
}

type IsDone = (conversion: Conversion) => boolean;

/** @param made the result for each schema around this one, to which a recursive schema leads back. */
function rewrite(
  schema: z.ZodType,
  field: string,
  isDone: IsDone,
  made = new Map<z.ZodType, () => z.ZodType>(),
): z.ZodType {
  if (conversionsIn(schema).length === 0) return schema;
  const recursion = made.get(schema);
  if (recursion) return z.lazy(recursion);
  const inside = new Map(made).set(schema, () => result);
  const next = (inner: z.ZodType, name = field) => rewrite(inner, name, isDone, inside);
  const isDropped = (convert: Convert | undefined) => convert !== undefined && isDone({ field, convert });
  const piped = isDropped(converterOfPipe(schema)) ? resultOfPipe(schema, next) : withInner(schema, next);
  const result = withDefaultOf(schema, withoutOverwrites(piped, isDropped));
  return result;
}

type Next = (inner: z.ZodType, name?: string) => z.ZodType;

function resultOfPipe(pipe: z.ZodType, next: Next): z.ZodType {
  const { out = ANY_RESULT, checks = [] } = definitionOf(pipe);
  const result = definitionOf(out).type === 'transform' ? ANY_RESULT : next(out);
  return checks.length > 0 ? result.check(...(checks as z.core.$ZodCheck<unknown>[])) : result;
}

/** Returns a copy of a schema in which each schema directly inside is replaced. */
export function withInner(schema: z.ZodType, next: Next): z.ZodType {
  if (schema instanceof z.core.$ZodLazy) return next(schema._zod.innerType as z.ZodType);
  const definition = definitionOf(schema);
  const { shape, options, items } = definition;
  const changed: Definition = { ...definition };
  for (const key of ONE_INNER) if (definition[key]) changed[key] = next(definition[key]);
  if (changed.in === ANY_RESULT) return resultOfPipe(schema, next);
  if (shape) changed.shape = Object.fromEntries(Object.entries(shape).map(([name, each]) => [name, next(each, name)]));
  if (options) changed.options = options.map((each) => next(each));
  if (items) changed.items = items.map((each) => next(each));
  return schema.clone(changed as never);
}

/** Drops the last overwrite that has run, and the checks before it, which describe the value before the change. */
function withoutOverwrites(schema: z.ZodType, isDropped: (convert: Convert | undefined) => boolean): z.ZodType {
  const last = overwritesOf(schema).findLastIndex(isDropped);
  if (last < 0) return schema;
  const definition = definitionOf(schema);
  // A format such as `z.email()` or `z.int()` is a check before all others, so its plain type takes its place.
  const plain = { string: z.string(), number: z.number() }[definition.type] ?? schema;
  return plain.clone({ ...definitionOf(plain), checks: definition.checks?.slice(last + 1) } as never);
}

/** Keeps the value that a pipe or a `prefault` makes of an absent one, since that default is converted only then. */
function withDefaultOf(original: z.ZodType, rewritten: z.ZodType): z.ZodType {
  const { type } = definitionOf(original);
  if ((type !== 'pipe' && type !== 'prefault') || original._zod.optin === undefined) return rewritten;
  const { success, data } = original.safeParse(undefined);
  if (!success) return rewritten;
  return data === undefined ? rewritten.optional() : rewritten.default(() => original.parse(undefined) as never);
}
