import { asRecord } from '@tradewind/messages/as-record.ts';
import { errorMessage, isErrorLike } from './error-message.ts';
import { hideCredentials } from './private-texts.ts';

/** Limit on following an error's causes, since they may form a cycle. */
const MAX_CAUSES = 8;
/** Matches the code of a system call or of a library, such as `ECONNRESET` or `UND_ERR_SOCKET`. */
const SYSTEM_CODE = /^[A-Z][A-Z0-9_]+$/;
/** Matches the message of an error that only carries the stack of a declaration. */
const DECLARATION = / is declared here$/;
const DECLARED_AT = Symbol('declared at');

/**
 * Returns an error's message, followed by those of its causes, as in `fetch failed: read ECONNRESET`. A cause that says nothing
 * new is left out, and credentials are redacted.
 */
export function errorWithCauses(error: unknown): string {
  let text = errorMessage(error);
  let cause = causeOf(error);
  for (let left = MAX_CAUSES; left > 0 && cause !== undefined; left -= 1) {
    const message = errorMessage(cause);
    if (!text.includes(message) && !DECLARATION.test(message)) text = [text, message].filter(Boolean).join(': ');
    const { code } = asRecord(cause);
    if (typeof code === 'string' && SYSTEM_CODE.test(code) && !text.includes(code)) text += ` (${code})`;
    cause = causeOf(cause);
  }
  return hideCredentials(text);
}

/** A connection that was tried at several addresses has an error for each, of which the first stands for all. */
function causeOf(error: unknown): unknown {
  if (!isErrorLike(error)) return undefined;
  return error.cause ?? ('errors' in error && Array.isArray(error.errors) ? error.errors[0] : undefined);
}

/**
 * Notes on an error which part has thrown it, for the case that its own stack has no line of the user's.
 * @param declaredAt its stack has the line that declares the part
 * @returns the error. A value that is no error becomes the cause of one, since it can carry no note.
 */
export function withDeclaration(thrown: unknown, declaredAt: Error): unknown {
  const error =
    typeof thrown === 'object' && thrown !== null ? thrown : new Error(errorMessage(thrown), { cause: thrown });
  Reflect.defineProperty(error, DECLARED_AT, { value: declaredAt, configurable: true });
  return error;
}

export function declarationOf(error: unknown): Error | undefined {
  return (asRecord(error) as { [DECLARED_AT]?: Error })[DECLARED_AT];
}
