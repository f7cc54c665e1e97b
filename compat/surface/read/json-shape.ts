import { isObject, type Json } from '@tradewind/evolution/json.ts';
import type { Facts } from '../surface.ts';

/**
 * Describes the shape of what a command printed: one JSON value, or one on each line. Each place, such as
 * `.lines[].quantity`, is a fact with the types that were seen there.
 */
export function describeShape(subject: string, printed: string): Facts {
  const facts: Facts = {};
  const visit = (value: Json | undefined, place: string): void => {
    const key = subject + place;
    facts[key] = { types: [...new Set([...(facts[key]?.types ?? []), typeOf(value)])].sort() };
    if (Array.isArray(value)) for (const each of value) visit(each, `${place}[]`);
    if (isObject(value)) for (const [name, member] of Object.entries(value)) visit(member, `${place}.${name}`);
  };
  for (const value of parseValues(printed)) visit(value, '');
  return facts;
}

/**
 * Parses a command's JSON output. If it is not JSON there are no values, so each field that a release had counts as
 * gone.
 */
function parseValues(printed: string): Json[] {
  for (const pieces of [[printed], printed.trimEnd().split('\n')])
    try {
      return pieces.map((piece) => JSON.parse(piece) as Json);
    } catch {
      continue;
    }
  return [];
}

function typeOf(value: Json | undefined): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}
