import { z } from 'zod';
import { checkStorable, parseJson } from './json.ts';
import { listsText, queryStyleOf, schemasOfField, takesObject } from './query-style.ts';
import { jsonPointer, requestInvalid } from './validation.ts';

const WITH_BRACKETS = /^([^[\]]+)\[(.*)\]$/s;
/** A recursive schema would allow a name with any number of brackets. */
const MAX_DEPTH = 16;

type Shape = z.core.$ZodShape;
/** The parameters of a query, or the fields of one of its objects. */
type Fields = Map<string, string | string[] | Fields>;

/** The place in the query that a name stands for. */
interface Place {
  path: string[];
  /** Whether the name ends in `[]` or in an index. */
  isItem: boolean;
}

/**
 * Parses a query string. A repeated parameter becomes a list, which the schema of a single value refuses. So does one that is
 * written as `tag[]` or `tag[0]`, as Axios, jQuery, PHP and Rails do. An object is written as `filter[status]=lent`, or as JSON.
 * @param known the route's parameters.
 * @throws Problem `request-invalid`, also for `tag[x]`, which the schema would drop
 */
export function parseQuery(text: string, known: Shape = {}): Record<string, unknown> {
  const query: Fields = new Map();
  for (const [spelled, value] of new URLSearchParams(text)) {
    const place = placeOf(spelled, known);
    if (place.path.includes('__proto__')) refuse([], 'The name __proto__ is reserved.');
    addValue(query, place, value);
  }
  const parsed = toObject(query);
  checkStorable(parsed, 'query');
  for (const [name, value] of query) {
    const schema = Object.hasOwn(known, name) ? known[name] : undefined;
    if (schema && typeof value === 'string' && isJson(value, schema)) parsed[name] = readJson(name, value);
  }
  return parsed;
}

function placeOf(spelled: string, known: Shape): Place {
  const [, name = '', inBrackets = ''] = WITH_BRACKETS.exec(spelled) ?? [];
  const schema = Object.hasOwn(known, name) ? known[name] : undefined;
  if (!schema || Object.hasOwn(known, spelled)) return { path: [spelled], isItem: false };
  return descend([name], [schema], inBrackets.split(']['));
}

/** Follows the steps in a name's brackets through the schemas. A field that they lack is left for their validation. */
function descend(path: string[], schemas: z.core.$ZodType[], [step, ...rest]: string[]): Place {
  if (step === undefined || schemas.length === 0) return { path, isItem: false };
  if (path.length === MAX_DEPTH) refuse(path, `A parameter may have at most ${MAX_DEPTH} levels.`);
  if (step !== '' && schemas.some(takesObject)) {
    const inner = schemas.flatMap((each) => schemasOfField(each, step));
    return descend([...path, step], inner, rest);
  }
  if (rest.length === 0 && /^\d*$/.test(step)) return { path, isItem: true };
  const isNested = schemas.some((each) => queryStyleOf(each) === 'json');
  return refuse(path, isNested ? 'Send this parameter as JSON.' : 'This parameter has no fields of its own.');
}

function addValue(query: Fields, { path, isItem }: Place, value: string): void {
  const mixed = () => refuse(path, 'This parameter is given both as a whole and by its fields.');
  let fields = query;
  for (const step of path.slice(0, -1)) {
    const inner = fields.get(step) ?? new Map<string, string>();
    if (!(inner instanceof Map)) return mixed();
    fields.set(step, inner);
    fields = inner;
  }
  const name = path.at(-1) ?? '';
  const before = fields.get(name);
  if (before instanceof Map) return mixed();
  if (Array.isArray(before)) before.push(value);
  else if (before !== undefined) fields.set(name, [before, value]);
  else fields.set(name, isItem ? [value] : value);
}

function toObject(fields: Fields): Record<string, unknown> {
  return Object.fromEntries([...fields].map(([name, each]) => [name, each instanceof Map ? toObject(each) : each]));
}

/** A schema that reads the text itself, as one with `preprocess` may, gets that text. */
function isJson(text: string, schema: z.core.$ZodType): boolean {
  if (!/^\s*(["[{]|null$)/.test(text) || queryStyleOf(schema) === 'form') return false;
  return listsText(schema) || !z.safeParse(schema, text).success;
}

function readJson(name: string, text: string): unknown {
  try {
    return parseJson(Buffer.from(text));
  } catch {
    return refuse([name], 'This is no valid JSON, or it has a key or a value that a body could not have.');
  }
}

function refuse(path: string[], detail: string): never {
  throw requestInvalid([{ pointer: jsonPointer(['query', ...path]), detail }]);
}
