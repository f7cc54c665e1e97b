import { errorWithCauses } from '@tradewind/chassis/error-causes.ts';
import { isErrorLike } from '@tradewind/chassis/error-message.ts';
import { hideCredentials } from '@tradewind/chassis/private-texts.ts';
import { CodedError } from '@tradewind/messages/errors.ts';

/** Finds the user's file and line of an error, as `file:line`. */
export type Locate = (error: unknown) => string | undefined;

const MAX_MESSAGE_LENGTH = 2_000;

/** Returns what a span says about its error. A value that is no error is the name of a kind of failure, such as `500`. */
export function describeError(
  error: unknown,
  locate?: Locate,
): { message?: string; attributes: Record<string, string | number> } {
  if (!isErrorLike(error)) return { attributes: { 'error.type': hideCredentials(String(error)) } };
  const [, file, line] = /^(.+):(\d+)$/.exec(locate?.(error) ?? '') ?? [];
  const message = errorWithCauses(error).slice(0, MAX_MESSAGE_LENGTH);
  return {
    ...(message && { message }),
    attributes: {
      'error.type': error instanceof CodedError ? error.code : error.name,
      ...(file !== undefined && { 'code.file.path': file, 'code.line.number': Number(line) }),
    },
  };
}
