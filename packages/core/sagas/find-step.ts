import type { SagaDefinition, StepDefinition } from './definition.ts';
import { PARENT_STEP } from './domain/flow.ts';
import { baseOf } from './domain/instance.ts';

/** The step at which a child saga waits for its parent. Every saga knows it, and none declares it. */
export const parentStep: StepDefinition = { kind: 'parent', name: PARENT_STEP };

/** Looks up the definition of a step, by its name or that of an instance. */
export function findStep(steps: SagaDefinition['steps'] | undefined, name: string): StepDefinition | undefined {
  return name === PARENT_STEP ? parentStep : steps?.get(baseOf(name));
}
