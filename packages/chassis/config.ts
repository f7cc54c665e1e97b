import { errorCatalogue } from '@tradewind/messages/errors.ts';
import { z } from 'zod';

export const configErrors = errorCatalogue('config', {
  'config-invalid': { title: 'An environment variable is missing or invalid', canRetry: false },
});

/** The schema of an environment variable that holds a whole number of at least 1. */
export const count = z.coerce
  .number('must be a whole number')
  .int('must be a whole number')
  .min(1, 'must be 1 or more');

/**
 * Reads settings from environment variables by their schema. An empty variable counts as absent.
 * @throws CodedError `config-invalid`, with a line for each invalid variable. It never shows values: they may be
 *   secret.
 */
export function readConfig<Schema extends z.ZodObject>(
  schema: Schema,
  env: Record<string, string | undefined>,
): z.infer<Schema> {
  const given = Object.fromEntries(
    Object.keys(schema.shape)
      .filter((name) => env[name])
      .map((name) => [name, env[name]]),
  );
  const parsed = schema.safeParse(given);
  if (parsed.success) return parsed.data;
  const faults = new Map(parsed.error.issues.map((issue) => [String(issue.path[0]), issue.message]));
  const lines = [...faults].map(([name, message]) => `${name}: ${name in given ? message : 'is missing'}`);
  throw configErrors.error('config-invalid', lines.join('\n'));
}
