import { RESERVE } from '@tradewind/balancer/service-calls.ts';
import type { CallRule } from './observed.ts';
import { ejectedGetProbesOnly, errorsGoElsewhere, healthyGetsIt, sentOnce, withinRetryBudget } from './rules.ts';
import { SeenEndpoints } from './seen-endpoints.ts';

/** What is known of the calls from one process to one service, and what must hold for them. */
export interface ServiceView {
  endpoints: SeenEndpoints;
  rules: readonly CallRule[];
}

/**
 * @param silentMs after which a replica that answers nothing must be known to hang
 * @param more what holds besides the rules for each balanced call
 */
export function createServiceView(
  origins: readonly string[],
  { silentMs = Infinity, more = () => [] }: { silentMs?: number; more?: (endpoints: SeenEndpoints) => CallRule[] } = {},
): ServiceView {
  const endpoints = new SeenEndpoints(origins, silentMs);
  const budget = withinRetryBudget(endpoints, { share: 0.2, reserve: RESERVE });
  return {
    endpoints,
    rules: [
      sentOnce(),
      budget,
      ejectedGetProbesOnly(endpoints),
      healthyGetsIt(endpoints, budget),
      errorsGoElsewhere(endpoints, budget),
      ...more(endpoints),
    ],
  };
}
