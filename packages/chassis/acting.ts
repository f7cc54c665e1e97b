import { AsyncLocalStorage } from 'node:async_hooks';
import type { Principal } from '@tradewind/messages/envelope.ts';
import { SYSTEM, UNKNOWN } from '@tradewind/messages/principal.ts';

/**
 * The current principal. Each chain of asynchronous calls has its own, so services in one process share no state here.
 */
const acting = new AsyncLocalStorage<{ principal: Principal } | undefined>();

/**
 * Runs `work` on behalf of a principal: the messages that it writes, however deep in its calls, name that principal.
 * Code that still runs after `work` has ended gets the principal `unknown`, since a loop that one request began may
 * serve other callers.
 */
export function actAs<T>(principal: Principal, work: () => Promise<T>): Promise<T> {
  if (principal.authtype === 'system') return acting.run(undefined, work);
  const scope = { principal };
  const end = () => void (scope.principal = UNKNOWN);
  const result = acting.run(scope, work);
  void Promise.resolve(result).then(end, end);
  return result;
}

/** Returns the principal on whose behalf the current code runs. Outside of `actAs` that is the system. */
export function currentPrincipal(): Principal {
  return acting.getStore()?.principal ?? SYSTEM;
}
