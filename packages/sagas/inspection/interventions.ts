import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { SagaDefinition } from '../definition.ts';
import { baseOf } from '../domain/instance.ts';
import { childOf, stepsAt, type SagaState } from '../domain/state.ts';
import type { Found } from './inspector.ts';
import type { InterventionAction } from './intervene-all.ts';
import type { InterventionResult, SagaFilter } from './schemas.ts';

/** The number of sagas that are changed at a time. */
const AT_ONCE = 20;

/** The state that a saga must have for each of an operator's actions. */
export const STATE_FOR = { resume: 'compensation-failed', cancel: 'running' } as const;

interface Intervention {
  action: InterventionAction;
  steps: SagaDefinition['steps'];
  filter: SagaFilter;
  /** Loads a saga of another kind in the same service. */
  loadKin(saga: string, id: string): Promise<SagaState>;
  /** Changes one saga, unless `check` throws for the state that it has then. Absent in a dry run. */
  change?: ((id: string, check: (saga: SagaState) => void) => Promise<void>) | undefined;
}

/**
 * Resumes or cancels the sagas that were found, each in a commit of its own. A saga that cannot be changed is skipped
 * with the reason, and holds up no other.
 * @throws CodedError of an outage
 */
export async function intervene(
  found: Found[],
  intervention: Intervention,
): Promise<Omit<InterventionResult, 'nextCursor'>> {
  const { filter, change } = intervention;
  const dependsOnStep = (filter.step ?? filter.olderThan) !== undefined;
  const result: InterventionResult = { sagas: [], skipped: [] };
  const whys = await mapInBatches(found, AT_ONCE, async ({ summary, state }) => {
    const check = (saga: SagaState) => {
      const hasMoved = dependsOnStep && !stepsAt(saga).some((step) => summary.steps.includes(step));
      const why = objectionTo(saga, intervention) ?? (hasMoved ? 'it has moved on' : undefined);
      if (why) throw new Error(why);
    };
    try {
      check(state);
      return (await objectionOfChildren(state, intervention)) ?? void (await change?.(summary.id, check));
    } catch (error) {
      if (error instanceof CodedError && error.canRetry) throw error;
      return errorMessage(error);
    }
  });
  for (const [at, { summary }] of found.entries()) {
    const why = whys[at];
    if (why === undefined) result.sagas.push(summary);
    else result.skipped.push({ id: summary.id, why });
  }
  return result;
}

/** Says why an action does not apply to a saga; undefined if it does. */
function objectionTo(saga: SagaState, { action, steps }: Intervention): string | undefined {
  if (saga.status !== STATE_FOR[action]) return `it is ${saga.status === 'ended' ? saga.outcome : saga.status}`;
  if (saga.status !== 'running') return undefined;
  // A parent that tolerates its child's failure would go on, and be confirmed without that child.
  if (saga.parent?.holds) return `it is a step of the ${saga.parent.saga} ${saga.parent.id}: cancel that`;
  return describeFinalStep(saga, steps);
}

/** Says why a saga's children or theirs must not be cancelled with it; undefined if they may be. */
async function objectionOfChildren(saga: SagaState, intervention: Intervention): Promise<string | undefined> {
  if (saga.status !== 'running') return undefined;
  for (const instance of stepsAt(saga)) {
    const step = intervention.steps.get(baseOf(instance));
    if (step?.kind !== 'child') continue;
    const [{ name, title, steps }, id] = [step.saga.definition, childOf(saga, instance)];
    const child = await intervention.loadKin(name, id);
    const why = describeFinalStep(child, steps) ?? (await objectionOfChildren(child, { ...intervention, steps }));
    if (why) return `its child ${title} ${id}: ${why}`;
  }
  return undefined;
}

function describeFinalStep(saga: SagaState, steps: Intervention['steps']): string | undefined {
  if (saga.status !== 'running') return undefined;
  const final = stepsAt(saga)
    .map(baseOf)
    .find((name) => {
      const step = steps.get(name);
      const isFinal = step?.kind === 'command' && step.attempts === Infinity && !step.declaresNoLimit;
      return isFinal && !Object.hasOwn(saga.plan.undo, name);
    });
  return final && `its step ${final} may have been done, and cannot be undone`;
}
