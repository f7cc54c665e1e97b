import type { Decision } from './events.ts';
import { flowOf, hasTrait } from './flow.ts';
import type { SagaRules } from './inputs.ts';
import { baseOf, suffixOf } from './instance.ts';
import type { Underway } from './state.ts';

/**
 * Lists the waits of a repeat for which the events so far do not count in the round that a decision begins. Such an event is an
 * answer to the round that has ended, if each round asks anew, or if that round has waited for it in vain.
 */
export function ignoredAfter(
  saga: Underway,
  instance: string,
  decision: Decision,
  rules: SagaRules,
): Pick<Decision, 'ignores'> {
  const { plan, done } = saga;
  if (decision.holds || !hasTrait(plan, instance, 'repeat')) return {};
  const round = [...plan.steps, ...plan.afterwards].filter(
    ([first = '']) => flowOf(plan, first).within === baseOf(instance),
  );
  const asks = (step: string) => ['command', 'child', 'reply'].includes(rules.ruleOf(step).kind);
  const firstAsking = round.findIndex((stage) => stage.some(asks));
  const hasTimedOut = (wait: string) =>
    done.some(({ step, tolerated }) => tolerated && step === wait + suffixOf(instance));
  const steps = round.flatMap((stage, at) => {
    const isAsked = firstAsking >= 0 && firstAsking <= at;
    return stage.filter((step) => {
      const rule = rules.ruleOf(step);
      return rule.kind === 'event' && !rule.early && (isAsked || hasTimedOut(step));
    });
  });
  return steps.length > 0 ? { ignores: { steps, before: rules.origin?.time ?? rules.now ?? 0 } } : {};
}

/** Whether an event is too old for the round that a wait is in. @param until is as `causedUntil` gives it. */
export function precedesRound({ notBefore }: Underway, wait: string, until: number): boolean {
  return notBefore !== undefined && Object.hasOwn(notBefore, wait) && until < (notBefore[wait] ?? 0);
}
