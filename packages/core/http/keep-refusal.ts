import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import type { RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { EventStore, StoredResponse } from '@tradewind/event-store/port.ts';
import { Refusal } from '@tradewind/messages/decider.ts';

interface Keeping {
  store: EventStore;
  keep(response: RouteResponse): StoredResponse;
  problems: ProblemKinds;
  requestId: string;
  /** The codes of refusals that depend on the state, so that a later attempt could succeed. */
  codes: readonly string[];
}

/**
 * Stores a refusal as the response for the request's idempotency key. Otherwise an earlier attempt with that key, still
 * waiting in a stalled replica, could succeed after the client was told that nothing was done.
 * @throws any other error as it is.
 */
export async function keepRefusal(
  error: unknown,
  { store, keep, problems, requestId, codes }: Keeping,
): Promise<RouteResponse> {
  if (!(error instanceof Refusal && codes.includes(error.code))) throw error;
  const { response } = mapErrorToProblem(error, problems, requestId);
  await store.append([], { response: keep(response) });
  return response;
}
