import { actAs } from '@tradewind/chassis/acting.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import type { Draft, Step } from '@tradewind/declaration/runtime/shared-commits/draft.ts';
import type { Sender } from '@tradewind/declaration/runtime/shared-commits/shared-commits.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import type { SagaDefinition } from '../definition.ts';
import { answersTo, qualifiedName } from '../needs.ts';
import { causeOf } from './changes.ts';
import type { Committer } from './committer.ts';
import { hasKey, type SagaInputs } from './inputs.ts';

interface Parts {
  definition: SagaDefinition;
  inputs: SagaInputs;
  committer: Committer;
  personal: PartContext['personal'];
  /** Whether the consumer would hold an event back, as it does behind a parked record with the same key. */
  mustWait(event: Envelope): boolean;
}

/** Lets the sagas of one kind take the answers to their commands in the commit of those answers. */
export function createSender({ definition, inputs, committer, personal, mustWait }: Parts): Sender {
  const ordered = sourcesInOrder(definition);
  const prepare = async (answer: Envelope, draft: Draft): Promise<Step | undefined> => {
    if (ordered.has(answer.source) || mustWait(answer)) return undefined;
    const [addressed, ...others] = inputs.read(personal ? await personal.asDelivered(answer) : answer);
    if (!addressed || 'start' in addressed || others.length > 0) return undefined;
    return committer.prepare(addressed.id, draft, {
      cause: { ...causeOf(answer), ...SYSTEM },
      inbox: { consumer: qualifiedName(definition), messageId: answer.id },
      toInput: () => addressed.input,
      answerTo: answer.causationid,
    });
  };
  return {
    concerns: (event) => inputs.concerns(event),
    prepare: (answer, draft) => actAs(SYSTEM, () => prepare(answer, draft)),
  };
}

/**
 * Finds the services whose events end a saga's waits or cancel it. Their answers come from the log, since an answer must not
 * overtake such an event of the same stream.
 */
function sourcesInOrder({ steps, triggers }: SagaDefinition): Set<string> {
  const events = [
    ...[...steps.values()].filter(hasKey).flatMap(answersTo),
    ...triggers.filter(({ type }) => type !== 'start').map(({ event }) => event),
  ];
  return new Set(events.map(({ service }) => sourceOf(service)));
}
