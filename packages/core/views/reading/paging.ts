import { z } from 'zod';
import { AFTER_PATTERN, MAX_AWAITED_WRITES } from '../../http/write-token.ts';

export const DEFAULT_PAGE_SIZE = 50;

const MAX_PAGE_SIZE = 200;

export const AFTER_RULE = `Send \`after\` as a write returned it, or up to ${MAX_AWAITED_WRITES} with commas between them.`;

export const after = z
  .string()
  .regex(new RegExp(AFTER_PATTERN), AFTER_RULE)
  .optional()
  .meta({ description: '`after` from the answer to a write. The answer then shows that write, or is a 503.' });
export const paging = {
  after,
  cursor: z.string().optional().meta({ description: '`nextCursor` of the previous page.' }),
  limit: z.coerce.number().int().min(1).max(MAX_PAGE_SIZE).default(DEFAULT_PAGE_SIZE),
};

/** The query parameters of a list, which no field of `by` may be named after. */
export const RESERVED_FIELDS = Object.keys(paging);

export function pageOf(item: z.ZodType) {
  return z.strictObject({
    items: z.array(item),
    nextCursor: z.string().optional().meta({ description: 'Absent on the last page.' }),
  });
}
