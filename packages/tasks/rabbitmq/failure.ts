import { CodedError } from '@tradewind/messages/errors.ts';
import { tasksErrors } from '../port.ts';

/** The error with which the server closed a channel or refused a connection. */
export interface Refusal {
  code?: number;
  message: string;
}

export function refusalOf(error: unknown): Refusal {
  const { code } = error as { code?: unknown };
  return { message: error instanceof Error ? error.message : String(error), ...(typeof code === 'number' && { code }) };
}

const NO_VHOST =
  "the server refuses the virtual host: there is none of this name, it is down, or it is not this user's";

/** Turns what the driver threw into an error of the port. */
export function asTasksError(error: unknown): CodedError {
  if (error instanceof CodedError) return error;
  const { code, message } = refusalOf(error);
  const cause = { cause: error };
  if (/Handshake terminated by server: 403/.test(message))
    return tasksErrors.error('tasks-credentials-refused', 'the server refuses the user or its password', cause);
  // The driver does not pass on the server's reason.
  if (/Expected ConnectionOpenOk; got <ConnectionClose/.test(message))
    return tasksErrors.error('tasks-forbidden', NO_VHOST, cause);
  if (code === 403 || code === 530) return tasksErrors.error('tasks-forbidden', serverMessage(message), cause);
  if (code === 404)
    return tasksErrors.error(
      /no exchange/.test(message) ? 'exchange-unknown' : 'queue-unknown',
      serverMessage(message),
      cause,
    );
  if (code === 405) return tasksErrors.error('queue-unknown', serverMessage(message), cause);
  return tasksErrors.error('tasks-unavailable', serverMessage(message), cause);
}

export function unavailableError(detail: string, cause?: unknown): CodedError {
  return tasksErrors.error('tasks-unavailable', detail, { cause });
}

/** Returns the server's message, without the driver's text around it. */
function serverMessage(message: string): string {
  return /with message "(?:[A-Z_]+ - )?(.*)"$/s.exec(message)?.[1] ?? message;
}

/** An argument whose value on an existing queue or exchange differs from the declared one. */
export interface Inequivalence {
  argument: string;
  current: string;
}

/**
 * Parses the server's refusal of a declaration for the argument that differs. The server truncates long refusals, so
 * the existing value may be missing.
 */
export function inequivalenceOf(error: unknown): Inequivalence | undefined {
  const { code, message } = refusalOf(error);
  const argument = code === 406 ? /inequivalent arg '([^']+)'/.exec(message)?.[1] : undefined;
  if (argument === undefined) return undefined;
  return { argument, current: / but current is '?(.*?)'?"?$/s.exec(message)?.[1] ?? 'something else' };
}

/** Returns the exchange that a refused publish was for. */
export function refusedExchange({ message }: Refusal): string | undefined {
  return /exchange '(.*)' in vhost/.exec(message)?.[1];
}
