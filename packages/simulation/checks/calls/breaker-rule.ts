import type { CallRule, ObservedCall } from './observed.ts';

export interface BreakerRuleOptions {
  windowMs: number;
  /** So many calls in that time, and this share of them failed, open it. */
  minCalls: number;
  failureRate: number;
  /** Shortest time for which it stays open. */
  openMs: number;
  /** Calls that it lets through after that. */
  probes: number;
}

/** Counts instants of the last time. */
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
 * An open breaker lets only its probes through. It is open beyond doubt after so many failures in a row that whatever it
 * counted before is the smaller part, until a call succeeds.
 */
export function openBreakerProbesOnly({ probes, openMs, ...limits }: BreakerRuleOptions): CallRule {
  const { windowMs, minCalls, failureRate } = limits;
  /** The breaker counts in steps of a tenth, so its window may be that much shorter. */
  const isOpen = (failed: Recent, others: Recent, now: number): boolean => {
    const count = failed.count(now, 0.9 * windowMs);
    return count >= minCalls && count >= failureRate * (count + others.count(now, windowMs));
  };
  const successes = new Recent();
  let failures = new Recent();
  /** How many calls had succeeded when a call began: what is older than the last success says little. */
  const begunAfter = new WeakMap<ObservedCall, number>();
  let succeeded = 0;
  /** Calls that passed since it is open. */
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
