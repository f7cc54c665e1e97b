import { asRecord } from './as-record.ts';
import type { z } from 'zod';
import { safeParseOnce } from './conversions.ts';
import { refuseDeclaration } from './declaration-error.ts';
import { reviewOptions, type KnownOptions } from './options.ts';
import { scopedText, unscopedId } from './tenant.ts';

/** What code sees in the place of an erased value, unless its field names another placeholder. */
export const ERASED = '[erased]';

export interface PersonalOptions<Value = unknown> {
  /**
   * The name of the field that holds the person's id: in the same object, or else in the nearest enclosing object that
   * has it.
   */
  subject: string;
  /** What code sees after an erasure. It must fit the schema. Default: `'[erased]'`. */
  erased?: Value;
  /** An environment variable, such as `SEAL_NAMES`. New values are then sealed only while it is `true`. */
  setting?: string;
}

/** A personal field of a message or a row. */
export interface PersonalField extends PersonalOptions {
  /** The keys that lead to the field. `null` stands for each item of a list or a record. */
  path: (string | null)[];
  /** How many keys of `path` lead to the object that holds the person's id. */
  subjectDepth: number;
  /** The path as a text, such as `guests.*.name`. */
  name: string;
  /** What is probably a mistake in the field's options. */
  warnings?: string[];
}

/** One value of a personal field, sealed or not. */
export interface PersonalValue {
  field: PersonalField;
  subject: string;
  value: unknown;
}

/** Returns what is to stand in the place of a personal value. */
export type Replace = (found: PersonalValue) => unknown;

const OPTIONS: KnownOptions<PersonalOptions> = { subject: 'plain', erased: 'plain', setting: 'plain' };

/**
 * Marks a field as personal data, which is stored and sent only sealed with its subject's key. The schema accepts the
 * same values as before, except an object with the field `$sealed`, and has the same type.
 * @throws CodedError `declaration-invalid`
 */
export function personal<Schema extends z.ZodType>(schema: Schema, options: PersonalOptions<z.output<Schema>>): Schema {
  if (typeof schema?.safeParse !== 'function' || typeof options?.subject !== 'string')
    refuseDeclaration("personal needs a schema and a subject, as in personal(z.string(), { subject: 'guestId' })");
  const { erased = ERASED } = options;
  const mark = markOf({ ...options, erased });
  // Input with the field `$sealed` would be taken for ciphertext and stored as it is, and every reader would then wait
  // for a key that does not exist.
  const checked = takesAnyField(schema)
    ? schema.refine((value) => !Object.hasOwn(asRecord(value), '$sealed'), 'must not have the field $sealed')
    : schema;
  // The `personal` marker goes into the schema's definition, which zod copies to schemas derived from this one.
  const marked = Object.defineProperties({ personal: mark }, Object.getOwnPropertyDescriptors(checked.def));
  return checked.clone(marked as never, { parent: true });
}

function markOf(options: PersonalOptions): PersonalOptions {
  const { subject, erased, setting } = options;
  if (setting !== undefined && !/^[A-Z][A-Z0-9_]*$/.test(setting))
    refuseDeclaration(`${JSON.stringify(setting)} cannot name a setting: use capitals, digits and underscores`);
  const warnings = reviewOptions(`a personal field of ${subject}`, options, OPTIONS);
  return { subject, erased, ...(setting !== undefined && { setting }), ...(warnings.length > 0 && { warnings }) };
}

/** Whether a schema may accept an object with arbitrary field names. */
function takesAnyField(schema: z.ZodType): boolean {
  const { type, catchall } = schema.def as { type: string; catchall?: z.ZodType };
  if (type === 'object') return catchall !== undefined && catchall.def.type !== 'never';
  return !['string', 'number', 'boolean', 'enum', 'array'].includes(type);
}

/**
 * Checks that the placeholder for erased values fits the field's schema, since sagas and aggregates put it into new
 * messages.
 */
function checkPlaceholder(field: string, schema: z.ZodType, erased: unknown): void {
  if (!safeParseOnce(schema, erased, () => [schema]).success && !schema.safeParse(erased).success)
    refuseDeclaration(
      `the placeholder ${JSON.stringify(erased)} does not fit ${field}: give one that does as "erased"`,
    );
}

/** The parts of zod's definitions that lead to other schemas. */
interface Definition {
  personal?: PersonalOptions;
  shape?: Record<string, z.ZodType>;
  options?: z.ZodType[];
  items?: z.ZodType[];
  getter?: () => z.ZodType;
}

/** The keys of a zod definition that hold inner schemas: for the same value, and for each item of a collection. */
const SAME_VALUE = ['innerType', 'in', 'out', 'left', 'right'];
const EACH_ITEM = ['element', 'valueType', 'rest', 'catchall'];
/** Schemas that are nested deeper than this are taken for recursive ones. */
const MAX_NESTING = 64;

/** A schema on the way to a field, with the key by which it was reached. */
interface Step {
  schema: z.ZodType;
  path: PersonalField['path'];
}

/**
 * Lists the personal fields of a schema.
 * @param owner what the schema describes, for error messages.
 * @throws CodedError `declaration-invalid`
 */
export function personalFieldsOf(owner: string, schema: z.ZodType): PersonalField[] {
  const fields = new Map<string, PersonalField>();
  const recursive: string[] = [];
  const visit = (step: Step, around: Step[]): void => {
    const mark = (step.schema.def as Definition).personal;
    const again = around.find((each) => each.schema === step.schema);
    if (mark) fields.set(nameOf(step.path), toField(owner, mark, step, around));
    else if (again || around.length > MAX_NESTING) recursive.push(nameOf((again ?? step).path));
    else for (const next of stepsFrom(step)) visit(next, [...around, step]);
  };
  visit({ schema, path: [] }, []);
  const endless = [...fields.keys()].find((name) => recursive.some((at) => at === '' || name.startsWith(`${at}.`)));
  if (endless)
    refuseDeclaration(`${owner} has the personal field ${endless} in a recursive schema: mark it as a whole`);
  return [...fields.values()];
}

/** Lists the paths of a schema's fields that are not personal and hold no further fields, such as `guests.*.room`. */
export function plainFieldsOf(schema: z.ZodType): string[] {
  const visit = (step: Step, around: z.ZodType[]): string[] => {
    if ((step.schema.def as Definition).personal || around.includes(step.schema) || around.length > MAX_NESTING)
      return [];
    const steps = stepsFrom(step);
    if (steps.length > 0) return steps.flatMap((next) => visit(next, [...around, step.schema]));
    return [nameOf(step.path).replace(/(\.\*)+$/, '')];
  };
  return visit({ schema, path: [] }, []);
}

function stepsFrom({ schema, path }: Step): Step[] {
  const { shape = {}, options = [], items = [], getter } = schema.def as Definition;
  const under = (keys: string[]) => keys.flatMap((key) => (asRecord(schema.def)[key] ?? []) as z.ZodType | z.ZodType[]);
  return [
    ...[...under(SAME_VALUE), ...options, ...(getter ? [getter()] : [])].map((each) => ({ schema: each, path })),
    ...under(EACH_ITEM).map((each) => ({ schema: each, path: [...path, null] })),
    ...[...Object.entries(shape), ...Object.entries(items)].map(([key, each]) => ({
      schema: each,
      path: [...path, key],
    })),
  ];
}

function toField(owner: string, mark: PersonalOptions, { schema: own, path }: Step, around: Step[]): PersonalField {
  const name = nameOf(path);
  checkPlaceholder(`the personal field ${name} of ${owner}`, own, mark.erased);
  const subjectIn = ({ schema }: Step) => (schema.def as Definition).shape?.[mark.subject];
  const holder = around.findLast(subjectIn);
  const subject = holder && subjectIn(holder);
  const refuse = (fault: string) =>
    refuseDeclaration(`the personal field ${name} of ${owner} has the subject ${mark.subject}, which ${fault}`);
  if (!holder || !subject) return refuse('is not a field of the same object or of an enclosing object');
  if ((subject.def as Definition).personal) refuse('is personal itself: use an id that says nothing about the person');
  if ([undefined, null].some((absent) => subject.safeParse(absent).success)) refuse('must be required');
  return { ...mark, path, subjectDepth: holder.path.length, name };
}

function nameOf(path: PersonalField['path']): string {
  return path.map((key) => key ?? '*').join('.');
}

/**
 * Replaces each personal value in some data. It copies only what changes. Absent values and `null` stay.
 * @param tenant scopes the people in the data, so that one id in two tenants has two keys.
 * @param hasTenants whether data without a tenant is that of a first tenant, beside others.
 */
export function replacePersonal<Data>(
  fields: readonly PersonalField[],
  data: Data,
  replace: Replace,
  { tenant, hasTenants = false }: { tenant?: string | undefined; hasTenants?: boolean } = {},
): Data {
  const scoped: Replace = (found) => replace({ ...found, subject: scopeSubject(found, tenant, hasTenants) });
  return fields.reduce((each, field) => replaceField(field, each, scoped) as Data, data);
}

/** A sealed value names its scoped subject, so that it can be opened where its tenant is not at hand. */
function scopeSubject({ subject, value }: PersonalValue, tenant: string | undefined, hasTenants: boolean): string {
  const { $sealed, subject: named } = (value ?? {}) as { $sealed?: unknown; subject?: unknown };
  const isNamed = $sealed !== undefined && typeof named === 'string' && [named, unscopedId(named)].includes(subject);
  return isNamed && tenant === undefined ? named : scopedText(tenant, subject, hasTenants);
}

function replaceField(field: PersonalField, data: unknown, replace: Replace): unknown {
  const descend = (value: unknown, depth: number, above: unknown): unknown => {
    if (value === undefined || value === null) return value;
    if (depth === field.path.length)
      return isSubject(above) ? replace({ field, subject: String(above), value }) : value;
    if (typeof value !== 'object') return value;
    const subject: unknown = depth === field.subjectDepth ? asRecord(value)[field.subject] : above;
    const key = field.path[depth];
    return mapEntries(value, (at, inner) => (key === null || key === at ? descend(inner, depth + 1, subject) : inner));
  };
  return descend(data, 0, undefined);
}

/** Maps the values of an object or a list. @returns the same object if no value has changed */
export function mapEntries<Value extends object>(value: Value, map: (key: string, inner: unknown) => unknown): Value {
  const before = Object.entries(value);
  const after = before.map(([key, inner]) => [key, map(key, inner)] as const);
  if (after.every(([, inner], at) => inner === before[at]?.[1])) return value;
  return (Array.isArray(value) ? after.map(([, inner]) => inner) : Object.fromEntries(after)) as Value;
}

function isSubject(value: unknown): value is string | number {
  return typeof value === 'string' || typeof value === 'number';
}

/** Replaces a personal value by its placeholder. */
export const blank: Replace = ({ field }) => field.erased;
