import type { JsonSchema } from '@tradewind/chassis/http/openapi/document.ts';
import { losesDigits, parseExactJson } from '@tradewind/messages/large-integers.ts';

/** The kind of form control for a value. A value that fits no other control is typed as JSON. */
export type Field = { hint?: string; nullable?: boolean } & (
  | { kind: 'text' | 'number' | 'json'; example?: string }
  | { kind: 'choice'; choices: unknown[] }
  | { kind: 'object'; members: Member[] }
  | { kind: 'list'; item: Field; least: number }
);

export interface Member {
  name: string;
  required: boolean;
  field: Field;
}

/** The user's unparsed input: a string for one control, or a list for an object's properties or an array's items. */
export type Draft = string | Draft[];

/** Limit on the nesting of form fields, since a schema may refer to itself. */
const MAX_DEPTH = 8;
const EXAMPLES: Record<string, string> = { 'date-time': '2030-01-31T12:00:00Z', date: '2030-01-31', time: '12:00:00' };

export function toField(schema: JsonSchema, named: Record<string, JsonSchema>, depth = 0): Field {
  const { $ref, anyOf, ...own } = schema;
  if (depth > MAX_DEPTH) return { kind: 'json' };
  if (typeof $ref === 'string') return toField({ ...named[$ref.split('/').at(-1) ?? ''], ...own }, named, depth + 0.5);
  const [only, ...others] = optionsOf(anyOf, own['type']).filter(({ type }) => type !== 'null');
  if (only && others.length === 0) return { ...toField({ ...own, ...only }, named, depth), nullable: true };
  return {
    ...controlOf(own, (inner) => toField(inner, named, depth + 1)),
    ...(typeof own['description'] === 'string' && { hint: own['description'] }),
  };
}

/** Returns the alternatives of a union, which JSON Schema writes as a list of schemas or as a list of types. */
function optionsOf(anyOf: unknown, types: unknown): JsonSchema[] {
  if (Array.isArray(anyOf)) return anyOf as JsonSchema[];
  return Array.isArray(types) ? types.map((type: unknown) => ({ type })) : [];
}

function controlOf(schema: JsonSchema, inner: (schema: JsonSchema) => Field): Field {
  const { type, properties, required = [], items, minItems = 0 } = schema;
  const choices = choicesOf(schema);
  if (choices) return { kind: 'choice', choices };
  if (properties) {
    const members = Object.entries(properties as Record<string, JsonSchema>).map(([name, each]) => ({
      name,
      required: (required as string[]).includes(name) && !('default' in each),
      field: inner(each),
    }));
    return { kind: 'object', members };
  }
  if (items && !schema['prefixItems'])
    return { kind: 'list', item: inner(items as JsonSchema), least: Number(minItems) };
  const kinds: Record<string, 'text' | 'number'> = { string: 'text', number: 'number', integer: 'number' };
  return { kind: kinds[String(type)] ?? 'json', example: exampleOf(schema) };
}

function choicesOf(schema: JsonSchema): unknown[] | undefined {
  if ('const' in schema) return [schema['const']];
  return schema['type'] === 'boolean' ? [true, false] : (schema['enum'] as unknown[] | undefined);
}

function exampleOf(schema: JsonSchema): string {
  const { default: preset, format = '' } = schema;
  if (preset !== undefined) return typeof preset === 'string' ? preset : JSON.stringify(preset);
  return EXAMPLES[String(format)] ?? String(format);
}

export function emptyDraft(field: Field): Draft {
  if (field.kind === 'object') return field.members.map((member) => emptyDraft(member.field));
  return field.kind === 'list' ? Array.from({ length: Math.min(field.least, 10) }, () => emptyDraft(field.item)) : '';
}

export function isEmpty(draft: Draft): boolean {
  return typeof draft === 'string' ? draft === '' : draft.every(isEmpty);
}

/**
 * Converts form input into the value to send. Empty optional fields are left out; the service validates the rest.
 * @throws Error for JSON that cannot be parsed
 */
export function toValue({ name, required, field }: Member, draft: Draft): unknown {
  if (isEmpty(draft) && !required) return undefined;
  if (isEmpty(draft) && field.nullable) return null;
  if (typeof draft === 'string') return readText(name, field, draft);
  if (field.kind === 'list') return draft.map((each) => toValue({ name, required: true, field: field.item }, each));
  const members = field.kind === 'object' ? field.members : [];
  const entries = members.map((member, at) => [member.name, toValue(member, draft[at] ?? '')]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/**
 * Converts a value into form input, as the reverse of `toValue`.
 * @throws Error for a value that the fields cannot hold, so that nothing is lost unnoticed
 */
export function toDraft({ name, field }: Pick<Member, 'name' | 'field'>, value: unknown): Draft {
  if (value === undefined || (value === null && field.nullable)) return emptyDraft(field);
  if (field.kind === 'list' && Array.isArray(value))
    return value.map((each) => toDraft({ name, field: field.item }, each));
  const draft = field.kind === 'object' ? toDrafts(field.members, value) : toText(field, value);
  if (draft === undefined)
    throw new Error(`The fields cannot show what the JSON has in ${name}. Change it, or send it as JSON.`);
  return draft;
}

function toDrafts(members: Member[], value: unknown): Draft | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  if (Object.keys(value).some((key) => !members.some(({ name }) => name === key))) return undefined;
  return members.map((member) => toDraft(member, (value as Record<string, unknown>)[member.name]));
}

function toText(field: Field, value: unknown): string | undefined {
  if (field.kind === 'json') return JSON.stringify(value, null, 2);
  if (field.kind === 'choice') return field.choices.includes(value) ? String(field.choices.indexOf(value)) : undefined;
  return typeof value === (field.kind === 'text' ? 'string' : field.kind) ? String(value) : undefined;
}

/** Parses the text of one control. For a choice, the text is its index in the list of options. */
function readText(name: string, field: Field, text: string): unknown {
  if (field.kind === 'text') return text;
  if (text === '') return undefined;
  if (field.kind === 'choice') return field.choices[Number(text)];
  if (field.kind === 'number') return losesDigits(text) ? text : Number(text);
  try {
    return parseExactJson(text);
  } catch (cause) {
    throw new Error(`${name} is not JSON: ${(cause as Error).message}`, { cause });
  }
}
