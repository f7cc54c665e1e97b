import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { IdempotencyKey, Route } from '@tradewind/chassis/http/route.ts';
import { answersRequest } from '@tradewind/event-store/key-digest.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';

/**
 * Makes a route look up a request's idempotency key before it refuses the body. A release may have narrowed the schema since
 * the first request took effect, and a 422 would tell its client that nothing has happened.
 */
export function recognizeUnfitRepeats(route: Route, store: EventStore | undefined): Route {
  if (!store || !route.body || !(route.idempotent || route.keyOptional)) return route;
  const handle: Route['handle'] = async (request) => {
    try {
      if (request.unfit) throw request.unfit;
      return await route.handle(request);
    } catch (error) {
      if (error instanceof Problem && error.code === 'request-invalid' && request.idempotency)
        await checkNotDone(store, request.idempotency);
      throw error;
    }
  };
  return { ...route, takesUnfit: true, handle };
}

/** @throws Problem `request-already-done` */
async function checkNotDone(store: EventStore, { scope, key, fingerprint }: IdempotencyKey): Promise<void> {
  const first = await store.findResponse(scope, key);
  if (!first || !answersRequest(first, fingerprint)) return;
  // A recovered response has no status of its own, and always stands for a write.
  const wasRefused = first.salt === undefined && first.status >= 400;
  if (wasRefused) return;
  throw new Problem(
    'request-already-done',
    `This request was done at ${new Date(first.at).toISOString()}. The route no longer takes its body: read the resource for the result.`,
    { headers: { 'idempotent-replay': 'true' } },
  );
}
