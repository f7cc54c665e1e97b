import { checkStorable } from './json.ts';
import { jsonPointer, requestInvalid } from './validation.ts';

const WITH_BRACKETS = /^([^[\]]+)\[(.*)\]$/s;

/**
 * Parses a query string. A repeated parameter becomes a list, which the schema of a single value refuses. So does one that is
 * written as `tag[]` or `tag[0]`, as Axios, jQuery, PHP and Rails do.
 * @param known the route's parameters.
 * @throws Problem `request-invalid`, also for `tag[x]`, which the schema would drop
 */
export function parseQuery(text: string, known: object = {}): Record<string, string | string[]> {
  const query = new Map<string, string | string[]>();
  for (const [spelled, value] of new URLSearchParams(text)) {
    if (spelled === '__proto__') refuse([], 'The name __proto__ is reserved.');
    const list = listOf(spelled, known);
    const before = query.get(list ?? spelled);
    if (Array.isArray(before)) before.push(value);
    else query.set(list ?? spelled, before === undefined ? (list ? [value] : value) : [before, value]);
  }
  const parsed = Object.fromEntries(query);
  checkStorable(parsed, 'query');
  return parsed;
}

/** Returns the known parameter of which a name with brackets is an item. */
function listOf(spelled: string, known: object): string | undefined {
  const [, name, index = ''] = WITH_BRACKETS.exec(spelled) ?? [];
  if (name === undefined || !Object.hasOwn(known, name) || Object.hasOwn(known, spelled)) return undefined;
  return /^\d*$/.test(index) ? name : refuse([name], 'This parameter has no fields of its own.');
}

function refuse(path: string[], detail: string): never {
  throw requestInvalid([{ pointer: jsonPointer(['query', ...path]), detail }]);
}
