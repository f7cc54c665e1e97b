import { money } from '@tradewind/messages/money.ts';

/** The keywords of JSON Schema that say how a cell is read. */
export interface Schema {
  $ref?: string;
  type?: string | string[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  properties?: Record<string, Schema>;
  required?: string[];
  format?: string;
  description?: string;
  pattern?: string;
  minLength?: number;
  enum?: unknown[];
}

type Kind = 'text' | 'integer' | 'number' | 'boolean' | 'date' | 'date-time' | 'money' | 'minor-units' | 'json' | 'any';

/** A field of a route's path or body, at any depth. */
export interface Field {
  /** The path, joined by dots: `address.city`. */
  name: string;
  path: string[];
  kind: Kind;
  /** Whether the object around the field must have it. */
  required: boolean;
  nullable: boolean;
  /** The members of the field's union besides null, or else its one schema. */
  alternatives: Schema[];
  schema: Schema;
}

type Named = Record<string, Schema>;

/** Lists the fields of an object, each followed by its own fields. A schema that contains itself is entered once. */
export function listFields(object: Schema, named: Named, around: Field[] = []): Field[] {
  const parent = around.at(-1);
  return Object.entries(object.properties ?? {}).flatMap(([key, given]) => {
    const all = alternativesOf(given, named);
    const filled = all.filter(({ type }) => type !== 'null');
    const kinds = new Set(filled.map(kindOf));
    const [schema = {}] = filled.length === 1 ? filled : [];
    const path = [...(parent?.path ?? []), key];
    const field: Field = {
      name: path.join('.'),
      path,
      kind: parent?.kind === 'money' && key === 'amount' ? 'minor-units' : commonKind(kinds),
      required: Boolean(object.required?.includes(key)),
      nullable: filled.length < all.length,
      alternatives: filled,
      schema,
    };
    const isEntered = around.some((each) => each.schema === schema);
    return [field, ...(isEntered ? [] : listFields(schema, named, [...around, field]))];
  });
}

/** Follows references, and splits a union into its members. */
export function alternativesOf(schema: Schema, named: Named): Schema[] {
  const { $ref, type, anyOf, oneOf } = schema;
  if ($ref !== undefined) return alternativesOf(named[$ref.slice($ref.lastIndexOf('/') + 1)] ?? {}, named);
  if (Array.isArray(type)) return type.map((each) => ({ ...schema, type: each }));
  return (anyOf ?? oneOf)?.flatMap((each) => alternativesOf(each, named)) ?? [schema];
}

function commonKind(kinds: Set<Kind>): Kind {
  const [first = 'any'] = kinds;
  if (kinds.size === 1) return first;
  return kinds.has('text') ? 'text' : 'any';
}

function kindOf(schema: Schema): Kind {
  const { type, format } = schema;
  if (type === 'string') return format === 'date' || format === 'date-time' ? format : 'text';
  if (type === 'integer' || type === 'number' || type === 'boolean') return type;
  if (type === undefined) return 'text';
  return isMoney(schema) ? 'money' : 'json';
}

/** Recognises `money` by its description, since an `amount` of the user's own need not be in minor units. */
function isMoney({ properties = {} }: Schema): boolean {
  const { amount, currency } = properties;
  return currency !== undefined && amount?.description === money.shape.amount.description;
}
