import type { CallRule, ObservedCall } from '@tradewind/simulation/checks/calls/observed.ts';

export interface BreakerRuleOptions {
  windowMs: number;
  /** The breaker opens after this many calls within its window, if the given share of them failed. */
  minCalls: number;
  failureRate: number;
  /** The shortest time for which the breaker stays open. */
  openMs: number;
  /** The number of trial calls that the breaker lets through when it is half open. */
  probes: number;
}

/** Counts events within a sliding time window. */
class Recent {
  readonly #instants: number[] = [];
  #first = 0;

  add(now: number): void {
    this.#instants.push(now);
  }

  count(now: number, ms: number): number {
    while (now - (this.#instants[this.#first] ?? now) > ms) this.#first += 1;
    return this.#instants.length - this.#first;
  }
}

/**
 * The rule that an open circuit breaker lets only its trial calls through. A breaker is certainly open after so many
 * consecutive failures that they outweigh its earlier counts, and until a call succeeds.
 */
export function openBreakerProbesOnly({ probes, openMs, ...limits }: BreakerRuleOptions): CallRule {
  const { windowMs, minCalls, failureRate } = limits;
  /** The breaker's window advances in steps of a tenth, so it may cover only 90 % of `windowMs`. */
  const isOpen = (failed: Recent, others: Recent, now: number): boolean => {
    const count = failed.count(now, 0.9 * windowMs);
    return count >= minCalls && count >= failureRate * (count + others.count(now, windowMs));
  };
  const successes = new Recent();
  let failures = new Recent();
  /** How many calls had succeeded when each call began. A failure is ignored if another call succeeded meanwhile. */
  const begunAfter = new WeakMap<ObservedCall, number>();
  let succeeded = 0;
  /** The calls that were let through since the breaker opened. */
  let passed: Recent | undefined;
  return {
    invariant: 'open-breaker-lets-only-probes-through',
    sent(call, _, now) {
      if (call.attempts.length > 1) return undefined;
      begunAfter.set(call, succeeded);
      passed?.add(now);
      const count = passed?.count(now, openMs - 1) ?? 0;
      return count > probes ? `is one of ${count} within ${openMs} ms of an open breaker` : undefined;
    },
    returned(call, end, now) {
      if (end === 'answered' || end === 'error') {
        successes.add(now);
        succeeded += 1;
        failures = new Recent();
        passed = undefined;
      } else if (end !== 'not-made' && begunAfter.get(call) === succeeded) {
        failures.add(now);
        if (isOpen(failures, successes, now)) passed ??= new Recent();
      }
      return undefined;
    },
  };
}
