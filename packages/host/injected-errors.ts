import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';

/**
 * A message by which a parent process makes a service answer with errors or stop doing so, as for a button of the
 * console.
 */
export type ErrorInjection = 'answer-with-errors' | 'answer-as-usual';

/** Makes a handler answer 500 for as long as the parent process asks for it. Without a parent, the handler stays as it is. */
export function withInjectedErrors(handler: Handler): Handler {
  if (!process.connected) return handler;
  let isFailing = false;
  process.on('message', (message) => (isFailing = message === ('answer-with-errors' satisfies ErrorInjection)));
  return (request) =>
    isFailing
      ? Promise.resolve(mapErrorToProblem(undefined, {}, request.headers['x-request-id']).response)
      : handler(request);
}
