import { actAs } from '@tradewind/chassis/acting.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import type { Draft, Step } from '../../commands/runtime/shared-commits/draft.ts';
import type { Sender } from '../../commands/runtime/shared-commits/shared-commits.ts';
import type { PartContext } from '../../parts/part.ts';
import type { SagaDefinition } from '../definition.ts';
import { answersTo, qualifiedName } from '../needs.ts';
import { causeOf } from './changes.ts';
import type { Committer, Handling } from './committer.ts';
import { originOf } from './early-events.ts';
import { hasKey, type SagaInputs } from './inputs.ts';

/** With the log down or far behind, a started saga would time out, whereas an unread event just waits. */
const STARTS_WITHIN_MS_OF_ANSWER = 1_000;

interface Parts {
  definition: SagaDefinition;
  inputs: SagaInputs;
  committer: Committer;
  context: Pick<PartContext, 'personal' | 'runtime'>;
  toStart(data: unknown, tenant: string | undefined): Pick<Handling, 'toInput'> & { id: string };
  /** Returns the time of the last answer that this process has read from the log. */
  answeredAt(): number;
  /** Whether the consumer would hold an event back, as it does behind a parked record with the same key. */
  mustWait(event: Envelope): boolean;
}

/** Lets the sagas of one kind take an event in its own commit: an answer to their command, or a start from their service. */
export function createSender({ definition, inputs, committer, context, toStart, answeredAt, mustWait }: Parts): Sender {
  const [{ personal, runtime }, ordered] = [context, sourcesInOrder(definition)];
  const prepare = async (event: Envelope, draft: Draft, begins: boolean): Promise<Step | undefined> => {
    if ((!begins && ordered.has(event.source)) || mustWait(event)) return undefined;
    const [addressed, ...others] = inputs.read(personal ? await personal.asDelivered(event) : event);
    if (!addressed || 'start' in addressed !== begins || others.length > 0) return undefined;
    const { id, toInput } =
      'start' in addressed ? toStart(addressed.start, event.tenant) : { ...addressed, toInput: () => addressed.input };
    return await committer.prepare(id, draft, {
      cause: { ...causeOf(event), ...SYSTEM },
      origin: originOf({ envelope: event }),
      inbox: { consumer: qualifiedName(definition), messageId: event.id },
      answerTo: event.causationid,
      toInput,
      begins,
    });
  };
  return {
    concerns: (event) => inputs.concerns(event),
    startsOn: (event) =>
      inputs.isOwnStart(event) && Math.abs(runtime.clock.now() - answeredAt()) < STARTS_WITHIN_MS_OF_ANSWER,
    prepare: (event, draft, as) => actAs(SYSTEM, () => prepare(event, draft, as === 'start')),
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
