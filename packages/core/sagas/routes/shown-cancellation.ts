import type { Caller } from '@tradewind/chassis/http/route.ts';
import { listedIn, type RouteSpec } from '../../http/spec.ts';
import { cancellationOf, type Cancellation, type SagaState } from '../domain/state.ts';

/** A request, and the route that it has reached. */
export interface Audience {
  caller: Caller;
  route: Pick<RouteSpec, 'shows'>;
}

/**
 * Returns why a saga was cancelled, as far as a caller may know. Its detail is a text of another service, or the error of a
 * worker, so users see it only if the route lists it. `shows: 'all'` speaks of the input alone.
 */
export function toShownCancellation(state: SagaState, { caller, route }: Audience): Cancellation | undefined {
  const cancellation = cancellationOf(state);
  const isUser = caller.role === 'customer' || caller.role === 'anonymous';
  if (!cancellation || !isUser || listedIn(route.shows)?.includes('detail')) return cancellation;
  return { reason: cancellation.reason };
}
