import { mayHaveArrived, type CallRule, type ObservedAttempt } from './observed.ts';
import type { SeenEndpoints } from './seen-endpoints.ts';

/** The rule that a call which is not idempotent is never sent again once it may have arrived. */
export function sentOnce(): CallRule {
  return {
    invariant: 'not-sent-twice',
    sent({ repeatable, attempts }) {
      const earlier = attempts.slice(0, -1).find(mayHaveArrived);
      return earlier && !repeatable ? `was sent again, though it may have arrived at ${earlier.origin}` : undefined;
    },
  };
}

/**
 * The rule that retries stay within the retry budget, to which each call adds a share. A retry after a replica refused
 * or hung is free, because it adds no load.
 */
export function withinRetryBudget(
  endpoints: SeenEndpoints,
  { share, reserve }: { share: number; reserve: number },
): CallRule & { left(): number } {
  let left = reserve;
  /**
   * The budget without its cap. The cap is ignored because a retry is charged some time before it is sent, and other
   * calls refill the budget meanwhile.
   */
  let earned = reserve;
  return {
    invariant: 'retries-within-budget',
    left: () => left,
    sent({ attempts }, _, now) {
      if (attempts.length === 1) {
        left = Math.min(reserve, left + share);
        earned += share;
      }
      const before = attempts.at(-2);
      const isFree = !before || !mayHaveArrived(before) || (isLeft(before) && endpoints.seemsStuck(before.origin, now));
      if (isFree) return undefined;
      left -= 1;
      earned -= 1;
      return earned < 0 ? `is a retry beyond the budget of ${reserve} and ${share} for each call` : undefined;
    },
  };
}

function isLeft({ end }: ObservedAttempt): boolean {
  return end === undefined || end === 'given-up';
}

/** If a smaller share of the replicas is healthy, the balancer also uses failing ones. */
export const FEW = 0.3;

/** The rule that an ejected endpoint gets only probes, as long as another one is healthy. */
export function ejectedGetProbesOnly(endpoints: SeenEndpoints): CallRule {
  return {
    invariant: 'ejected-get-probes-only',
    sent({ attempts }, { origin }, now) {
      const why = endpoints.whyEjected(origin, now);
      if (why === undefined) return undefined;
      const well = endpoints.well(now);
      const better = well.find((each) => !attempts.some((attempt) => attempt.origin === each));
      if (better === undefined || well.length / endpoints.size < FEW) return undefined;
      return `was sent to ${origin}, which ${why}, though ${better} is well`;
    },
  };
}

/** The rule that no call fails while a healthy replica has not been tried. */
export function healthyGetsIt(endpoints: SeenEndpoints, budget: { left(): number }): CallRule {
  return {
    invariant: 'somebody-healthy-gets-it',
    returned({ repeatable, attempts, deadline, aheadMs = 0 }, end, now) {
      if (end !== 'failed' || now + aheadMs >= deadline) return undefined;
      if (attempts.some(mayHaveArrived) && (!repeatable || budget.left() < 1)) return undefined;
      const free = endpoints.well(now).find((each) => !attempts.some(({ origin }) => origin === each));
      return free && `failed after ${attempts.length} attempts, though ${free} is well`;
    },
  };
}

/**
 * The retry budget counts as available only when it is nearly full. The simulated network cannot see the budget that
 * was spent on hedged attempts for which there was no other replica.
 */
const AMPLE_BUDGET = 150;

/** The rule that a call which one replica answers with 500 is retried on another, if it is idempotent. */
export function errorsGoElsewhere(endpoints: SeenEndpoints, budget: { left(): number }): CallRule {
  return {
    invariant: 'errors-go-elsewhere',
    returned({ repeatable, attempts, deadline }, end, now) {
      if (end !== 'error' || !repeatable || attempts.length > 1 || budget.left() < AMPLE_BUDGET || now >= deadline)
        return undefined;
      const [well] = endpoints.well(now);
      return well && `ended with the error of ${attempts[0]?.origin}, though ${well} is well`;
    },
  };
}
