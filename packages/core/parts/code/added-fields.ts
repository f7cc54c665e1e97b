import { asRecord } from '@tradewind/messages/as-record.ts';
import type { z } from 'zod';
import { listOf, parseFunction, type Code, type Node } from './syntax.ts';

/**
 * Lists the fields that an upcaster adds, if its form shows that it does nothing else: `(old) => ({ ...old, note: '' })` or
 * `(old) => old`. The result is undefined for any other upcaster.
 * @param before the schema of the version that it takes.
 */
export function fieldsAddedBy(upcast: Code, before: z.ZodType | undefined): string[] | undefined {
  const { shape } = asRecord(before);
  const node = asRecord(parseFunction(String(upcast))?.node);
  const old = listOf(node['params'])[0]?.['name'];
  if (old === undefined || !shape) return undefined;
  const result = resultOf(node);
  if (result['name'] === old) return [];
  const [spread, ...added] = listOf(result['properties']);
  if (asRecord(spread?.['argument'])['name'] !== old) return undefined;
  const names = added.flatMap((each) => nameOf(each) ?? []).filter((name) => !Object.hasOwn(shape, name));
  return names.length === added.length ? names : undefined;
}

/** Collects the names of all fields that a function reads, takes apart or writes, and its texts. */
export function fieldsNamedIn(code: Code): Set<unknown> {
  const namesIn = (tree: unknown): unknown[] => {
    if (typeof tree !== 'object' || tree === null) return [];
    const { type, key, property, computed, value } = asRecord(tree);
    const own = type === 'Literal' ? value : !computed && asRecord(key ?? property)['name'];
    return [own, ...Object.values(tree).flatMap(namesIn)];
  };
  return new Set(namesIn(parseFunction(String(code))?.node));
}

/** Returns the expression that a function returns at once, or an empty node if it does anything before that. */
function resultOf({ expression, body }: Node): Node {
  const [first] = listOf(asRecord(body)['body']);
  return asRecord(expression ? body : first?.['type'] === 'ReturnStatement' && first['argument']);
}

function nameOf({ type, key, computed }: Node): string | undefined {
  const { name, value } = asRecord(key);
  return type === 'Property' && !computed ? String(name ?? value) : undefined;
}
