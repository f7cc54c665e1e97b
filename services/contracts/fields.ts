import { z } from 'zod';

/** The schema of the query parameter that continues a list. */
export const cursor = z
  .string()
  .regex(/^[ -~]{0,200}$/)
  .meta({ description: '`nextCursor` of the previous page.' });

/** The schema of a setting that is a time in milliseconds. */
export const milliseconds = z.coerce
  .number('must be a whole number')
  .int('must be a whole number')
  .min(1, 'must be 1 or more');

/** Makes any text fit the field `detail` of the shop's messages, which a store must be able to keep. */
export function toDetail(text: string): string {
  return text.slice(0, 500).toWellFormed().replaceAll('\0', '');
}
