import { findFirstFaults } from '@tradewind/messages/first-fault.ts';
import { explainIssue, findRounded, TOO_LARGE } from '@tradewind/messages/large-integers.ts';
import type { z } from 'zod';
import { Problem } from './problem.ts';

/** Limits on the error messages, so that a large invalid request does not lead to a large response. */
const MAX_DETAIL_LENGTH = 200;
const MAX_ERRORS = 20;

export type FieldError = { pointer: string; detail: string };

/** Creates the problem `request-invalid` with the invalid fields. */
export function requestInvalid(errors: FieldError[]): Problem {
  const shown = errors
    .slice(0, MAX_ERRORS)
    .map((each) => ({ pointer: truncate(each.pointer), detail: truncate(each.detail) }));
  return new Problem('request-invalid', 'The request does not fit the schema.', { errors: shown });
}

/** Returns the JSON pointer (RFC 6901) to a field of the request, such as `/body/lines/0/quantity`. */
export function jsonPointer(path: PropertyKey[]): string {
  return path.map((step) => `/${String(step).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}

/**
 * Parses a value with its schema.
 * @throws Problem `request-invalid`
 */
export function validate<Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
  part: 'path' | 'query' | 'body',
): z.infer<Schema> {
  const parsed = schema.safeParse(value);
  const rounded = findRounded(value, parsed.data);
  if (rounded) throw requestInvalid([{ pointer: jsonPointer([part, ...rounded]), detail: TOO_LARGE }]);
  if (parsed.success) return parsed.data;
  throw toProblem(parsed.error, value, part);
}

/**
 * Refuses a large body at its first faults, before anything else is done with it.
 * @throws Problem `request-invalid`
 */
export function checkLargeBody(schema: z.ZodType, value: unknown): void {
  const error = findFirstFaults(schema, value);
  if (error) throw toProblem(error, value, 'body');
}

function toProblem({ issues }: z.ZodError, value: unknown, part: string): Problem {
  return requestInvalid(
    issues
      .slice(0, MAX_ERRORS)
      .map((issue) => ({ pointer: jsonPointer([part, ...issue.path]), detail: explainIssue(issue, value) })),
  );
}

function truncate(text: string): string {
  return text.length > MAX_DETAIL_LENGTH ? `${text.slice(0, MAX_DETAIL_LENGTH)}…` : text;
}
