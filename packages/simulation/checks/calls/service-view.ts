import { RESERVE } from '@tradewind/balancer/service-calls.ts';
import type { CallRule } from './observed.ts';
import { ejectedGetProbesOnly, errorsGoElsewhere, healthyGetsIt, sentOnce, withinRetryBudget } from './rules.ts';
import { SeenEndpoints } from './seen-endpoints.ts';

/** The observed state of the calls from one process to one service, and the rules that they must obey. */
export interface ServiceView {
  endpoints: SeenEndpoints;
  rules: readonly CallRule[];
}

/**
 * Creates the observed state and the rules for calls to one service.
 * @param silentMs the time without an answer after which the caller must know that a replica hangs
 * @param more further rules, besides those for every balanced call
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
