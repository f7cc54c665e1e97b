import type { CallRule, ObservedCall } from '@tradewind/simulation/checks/calls/observed.ts';
import { FEW } from '@tradewind/simulation/checks/calls/rules.ts';
import type { SeenEndpoints } from '@tradewind/simulation/checks/calls/seen-endpoints.ts';

/** The rule that a service never has more concurrent calls than its bulkhead allows. */
export function withinBulkhead(limit: number): CallRule {
  const underWay = new Set<ObservedCall>();
  /** A call whose last attempt has ended counts as over, since its caller may be just about to get the result. */
  const isOver = ({ returned, attempts, deadline }: ObservedCall, now: number) =>
    returned || now >= deadline || attempts.at(-1)?.end !== undefined;
  return {
    invariant: 'within-the-bulkhead',
    sent(call, _, now) {
      underWay.add(call);
      if (underWay.size > limit) for (const each of underWay) if (isOver(each, now)) underWay.delete(each);
      return underWay.size > limit ? `is one of ${underWay.size} under way, of which ${limit} are allowed` : undefined;
    },
  };
}

/** This many consecutive errors are far more than the balancer needs to detect an outlier. */
const MANY_ERRORS = 40;

/** The rule that a replica is soon ejected if it fails every call that another replica then answers. */
export function outliersAreEjected(endpoints: SeenEndpoints): CallRule {
  const inARow = new Map<string, number>();
  /** When each replica's run of errors last exceeded `MANY_ERRORS`, by origin. */
  const provenAt = new Map<string, number>();
  return {
    invariant: 'outliers-are-ejected',
    returned({ attempts }, end, now) {
      for (const { origin, status } of attempts) {
        if (status === 200) inARow.delete(origin);
        if (status !== 500 || end !== 'answered') continue;
        inARow.set(origin, (inARow.get(origin) ?? 0) + 1);
        if (inARow.get(origin) === MANY_ERRORS) provenAt.set(origin, now);
      }
      return undefined;
    },
    sent({ attempts }, { origin }, now) {
      const isProven = now - (provenAt.get(origin) ?? -Infinity) < 100;
      return isProven && attempts.length === 1 && endpoints.well(now).length / endpoints.size >= FEW
        ? `was sent to ${origin}, which has failed ${MANY_ERRORS} calls in a row that others answered`
        : undefined;
    },
  };
}

/** Tolerance for a call's deadline, since timers have a resolution of whole milliseconds. */
const LATE_MS = 5;

/** The rule that every call ends by its deadline, whatever its outcome. */
export function endsInTime(): CallRule {
  return {
    invariant: 'calls-end-by-their-deadline',
    returned: ({ deadline }, _, now) =>
      now > deadline + LATE_MS ? `ended ${Math.round(now - deadline)} ms after its deadline` : undefined,
  };
}
