import type { RouteRequest, RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { Part, PartContext } from '../../parts/part.ts';
import { isSettings } from '../../parts/settings.ts';
import type { Lookups, OwnRequest, OwnRoute, Written } from '../own-route-types.ts';
import { withRequestLogger } from './lookups.ts';
import { toResponse } from './replies.ts';

/** A request as the pipeline has accepted it, and as the route's functions get it. */
export interface Call {
  request: RouteRequest;
  asked: OwnRequest;
}

/** Calls a route's `answer` with the result of its write. */
export function toAnswer(
  own: OwnRoute,
  context: PartContext,
  result: unknown,
  { request, asked }: Call,
): RouteResponse {
  const use = (part: Part) => {
    if (isSettings(part) && own.uses.includes(part)) return context.use(part);
    throw new TypeError(`the answer of ${own.method} ${own.path} can use only settings of its "uses"`);
  };
  const given = withRequestLogger({ use: use as Lookups['use'] }, context, request);
  return toResponse(own, own.answer?.(result as Written, asked, given));
}
