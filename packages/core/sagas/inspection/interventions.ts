import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { SagaDefinition } from '../definition.ts';
import { sentPivotOf, stepsAt, type SagaState } from '../domain/state.ts';
import { pivotsOf } from '../lasting-effects.ts';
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
      return void (await change?.(summary.id, check));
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
  const pivot = sentPivotOf(saga, pivotsOf({ steps }));
  return pivot && `its step ${pivot} may have been done, and cannot be undone`;
}
