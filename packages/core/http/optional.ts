import { z } from 'zod';

/** The query parameter of a search, which asks many parts for one id. Its misses are no failed requests. */
export const optional = z
  .literal('true')
  .optional()
  .meta({ description: 'With `true`, an unknown id gets the status 204, and not 404.' });

export const NOTHING = { description: 'There is none, and `optional` was given.' };
