import { declarationErrors, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { CodedError } from '@tradewind/messages/errors.ts';
import type { CommandStep, SagaDefinition, StepDefinition } from './definition.ts';
import type { Plan } from './domain/events.ts';

// These checks keep a saga from ending as cancelled with an effect left, unless its author has said that it may stay.

/**
 * Returns the refusal that is due unless an undo follows a step. It is made while the step is declared, so that its stack has
 * the user's line.
 */
export function oweUndo(saga: string, step: StepDefinition): CodedError | undefined {
  if (step.kind !== 'command' || step.afterwards || step.mayStay === true || step.pivot === true) return undefined;
  const canBePivot = step.list === undefined && step.within === undefined;
  const pivot = canBePivot ? ', or pivot: true if the saga cannot be cancelled once this step is sent' : '';
  return declarationErrors.error(
    'declaration-invalid',
    `the step ${step.name} of the saga ${saga} has no undo, so a cancellation would leave its effect: add .undo(…) after it${pivot}, or mayStay: true if its effect may stay`,
  );
}

/** Lists the names of a saga's pivots. It has several if they are in different arms of a branch, or retired. */
export function pivotsOf({ steps }: Pick<SagaDefinition, 'steps'>): string[] {
  return [...steps.values()].filter(isPivot).map(({ name }) => name);
}

export function isPivot(step: StepDefinition): step is CommandStep {
  return step.kind === 'command' && step.pivot === true;
}

/**
 * Refuses a step by which a saga could be cancelled after it has sent its pivot.
 * @throws CodedError `declaration-invalid`
 */
export function checkPivot(saga: string, step: StepDefinition, alongside: boolean): void {
  if (step.kind === 'child' && !step.afterwards) checkChild(saga, step.saga.definition);
  if (!isPivot(step)) return;
  const faults: [isWrong: boolean, says: string][] = [
    [step.afterwards === true, 'comes after confirm(), where nothing is cancelled: remove pivot'],
    [step.mayStay === true, 'also has mayStay: keep one'],
    [step.attempts !== Infinity, 'must wait for its answer, since it may have been done: remove timeout and attempts'],
    [step.list !== undefined, 'has a list, whose later item could be rejected: put the step after confirm()'],
    [step.within !== undefined, 'is in a repeat, whose later round could fail: give it an undo, or mayStay: true'],
    [alongside, 'cannot run alongside a step that could be rejected: remove alongside'],
  ];
  const [, fault] = faults.find(([isWrong]) => isWrong) ?? [];
  if (fault) refuseDeclaration(`the pivot ${step.name} of the saga ${saga} ${fault}`);
}

function checkChild(parent: string, child: SagaDefinition): void {
  if ([...child.steps.values()].some(({ traits }) => traits?.includes('cutoff')))
    refuseDeclaration(
      `the saga ${child.title} has denyCancel(), but whoever cancels ${parent} cancels it too: move denyCancel() to ${parent}`,
    );
  const [pivot] = pivotsOf(child);
  if (pivot)
    refuseDeclaration(
      `the saga ${child.title} has the pivot ${pivot}, so ${parent} could not cancel it: put this child after confirm(), or give ${pivot} an undo`,
    );
}

/**
 * Refuses a step that would run between a pivot and the confirmation.
 * @throws CodedError `declaration-invalid`
 */
export function checkPivotIsLast(definition: SagaDefinition): void {
  const { title, plan } = definition;
  const order = plan.steps.flat();
  for (const pivot of pivotsOf(definition).filter((each) => order.includes(each))) {
    const later = order.slice(order.indexOf(pivot) + 1).find((each) => !excludes(plan, pivot, each));
    if (later)
      refuseDeclaration(
        `the step ${later} of the saga ${title} follows the pivot ${pivot}, and could cancel what cannot be undone: put .confirm() before it`,
      );
  }
}

/** Whether two steps are in the two arms of one branch. */
function excludes({ flow = {} }: Plan, first: string, second: string): boolean {
  return Object.values(flow).some(({ ifTrue, ifFalse }) => ifTrue?.includes(first) && ifFalse?.includes(second));
}
