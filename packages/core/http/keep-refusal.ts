import type { RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { StoredResponse } from '@tradewind/event-store/port.ts';
import type { PartContext } from '../parts/part.ts';

/**
 * Stores the problem of a refusal as the response for the request's idempotency key. Otherwise an earlier attempt with that key,
 * still waiting in a stalled replica, could succeed after the client was told that nothing was done.
 * @throws CodedError `key-used` if that attempt has come first
 */
export async function keepRefusal(
  { store, personal }: Pick<PartContext, 'store' | 'personal'>,
  problem: RouteResponse,
  keep: (response: RouteResponse) => StoredResponse,
): Promise<RouteResponse> {
  await store.append([], { response: keep(personal ? withoutDetail(problem) : problem) });
  return problem;
}

/** A refusal's text may quote a personal value. No event names its person, so no key could seal it, and no erasure would find it. */
function withoutDetail(problem: RouteResponse): RouteResponse {
  const fields = JSON.parse(String(problem.body)) as object;
  return { ...problem, body: JSON.stringify({ ...fields, detail: undefined }) };
}
