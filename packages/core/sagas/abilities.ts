import type { SagaDefinition } from './definition.ts';
import { PARENT_STEP, signaturesOf, withSignatures } from './domain/flow.ts';
import type { Abilities } from './domain/roster.ts';

/** Returns what a process with this declaration of a saga can do, as the roster has it. */
export function abilitiesOf({ plan, steps, input }: SagaDefinition): Abilities[string] {
  const knows = [...[...steps.values()].flatMap(({ name, traits = [] }) => signaturesOf(name, traits)), PARENT_STEP];
  const { version: inputVersion, writeOld } = input.definition;
  return {
    plan: withSignatures(plan),
    ...(plan.flow && { fullPlan: plan }),
    knows,
    inputVersion,
    ...(writeOld && { writtenInput: inputVersion - 1 }),
  };
}
