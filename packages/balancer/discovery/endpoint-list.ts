import { z } from 'zod';
import type { Endpoint } from '../endpoint.ts';
import { parseOrigin } from './address.ts';

const entry = z.union([
  z.string().transform((origin) => ({ origin })),
  z.strictObject({ origin: z.string(), weight: z.number().positive().optional() }),
]);

/**
 * Parses an endpoint file: one origin on each line, with `#` for comments; or a JSON list of origins or of `{ "origin",
 * "weight" }`.
 * @throws if it is neither: a file that is half written must not take endpoints away.
 */
export function parseEndpointList(content: string): Endpoint[] {
  const text = content.trim(); // Trimming also removes a byte order mark.
  const entries = text.startsWith('[') ? z.array(entry).parse(JSON.parse(text)) : linesOf(text);
  return entries.map(({ origin, ...more }) => ({ ...more, origin: parseOrigin(origin) }));
}

function linesOf(text: string): Endpoint[] {
  return text
    .split('\n')
    .map((line) => line.replace(/#.*/, '').trim())
    .filter((line) => line !== '')
    .map((origin) => ({ origin }));
}
