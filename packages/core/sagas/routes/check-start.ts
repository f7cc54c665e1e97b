import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { requestInvalid } from '@tradewind/chassis/http/validation.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import type { PartContext } from '../../parts/part.ts';
import { isRunIdOf } from '../../parts/schedule-names.ts';
import type { SagaDefinition } from '../definition.ts';
import { isChildId } from '../runtime/decisions.ts';
import { sagaSettings } from '../settings.ts';
import { canMultiply, forecastBytes } from './forecast.ts';

/**
 * Creates the checks of a request for a new saga. They come before anything is stored, so they never stop a saga.
 * The function throws Problem `request-invalid` · `body-too-large`.
 */
export function createStartCheck(context: PartContext, definition: SagaDefinition) {
  const { SAGA_BYTES: limit } = context.use(sagaSettings);
  const isGenerated = generatedIdsOf(context, definition);
  const multiplies = canMultiply(definition);
  return (caller: Caller, id: string, input: unknown): void => {
    // The schedule or the parent would take this saga for its own, and start none.
    if (caller.role !== 'operator' && isGenerated(unscopedId(id)))
      throw requestInvalid([{ pointer: `/body/${definition.id}`, detail: 'Only the system makes ids of this form.' }]);
    if (multiplies && forecastBytes(definition, structuredClone(input), limit) > limit)
      throw new Problem(
        'body-too-large',
        `This ${definition.title} would send more than ${limit} bytes of commands (SAGA_BYTES). Send fewer items, or less beside them.`,
      );
  };
}

/** Returns the test for ids that a schedule or a parent could give to a saga of this kind. */
function generatedIdsOf({ parts }: PartContext, { name }: SagaDefinition): (id: string) => boolean {
  const definitionsOf = <Definition>(kind: string) =>
    parts.flatMap((part) => (part.kind === kind && 'definition' in part ? [part.definition as Definition] : []));
  const schedules = definitionsOf<{ name: string; target: { start?: { definition: SagaDefinition } } }>(
    'schedule',
  ).filter(({ target }) => target.start?.definition.name === name);
  const isChild = definitionsOf<SagaDefinition>('saga').some(({ steps }) =>
    [...steps.values()].some((step) => step.kind === 'child' && step.saga.definition.name === name),
  );
  return (id) => (isChild && isChildId(id)) || schedules.some((each) => isRunIdOf(each.name, id));
}
