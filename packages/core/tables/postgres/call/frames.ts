import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';

/** Gives an error the frames of another stack. */
export function setFrames(error: Error, stack = ''): Error {
  const frames = stack.split('\n').filter((line) => /^\s+at /.test(line));
  return Object.assign(error, { stack: [`Error: ${errorMessage(error)}`, ...frames].join('\n') });
}

/**
 * Gives the server's error for a statement the stack of the present call. Its own stack is that of a socket, and has no line
 * of the code that has sent the statement.
 */
export function blameCaller<Result>(sent: Promise<Result>): Promise<Result> {
  const site: { stack?: string } = {};
  Error.captureStackTrace(site, blameCaller);
  return sent.catch((error: unknown) => {
    throw sqlstate(error) ? setFrames(error as Error, site.stack) : error;
  });
}
