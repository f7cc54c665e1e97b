import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { toWritten } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { RouteSpec } from '../../http/route.ts';
import { isAllowed, isOwnedBy } from '../../http/write-request.ts';
import { asStored } from '../../parts/own-events.ts';
import type { ReplyStep } from '../definition.ts';
import { baseOf } from '../domain/instance.ts';
import { openRequestsOf, type OpenRequest } from '../domain/replies.ts';
import { askedUsersOf, underway, type SagaState } from '../domain/state.ts';
import { replyStepsOf } from '../reply-step.ts';
import type { InputOptions, Sagas } from '../runtime/sagas.ts';

/** A refusal that rests on the saga's state, which may change. */
class UncountedReply extends Problem {}

/** A reply that has passed the roles and schemas of its route. */
export interface GivenReply {
  event: EventType;
  data: unknown;
  caller: Caller;
  /** `owner` is a field of the saga's input here. */
  guards: Pick<RouteSpec, 'owner' | 'allow'>;
  /** The user in whose name an operator replies, if the reply names one. */
  onBehalfOf?: unknown;
}

/**
 * Ends the step that waits for a reply. The reply is checked on the state that it is committed on, so it either counts or is
 * refused, also in a race with the deadline or with another reply.
 * @throws Problem `saga-unknown` · `saga-not-asking` · `forbidden` · `person-erased`
 */
export async function giveReply(sagas: Sagas, id: string, reply: GivenReply, options: InputOptions): Promise<void> {
  const { event, data } = reply;
  const { personal, runtime } = sagas.parts.context;
  const steps = replyStepsOf(sagas.definition, event);
  const answer = toWritten(event.definition, asStored(event.type, data));
  if (personal) await personal.checkNotErased(event, data);
  return sagas.decide(id, {
    ...options,
    check: (state) => checkKnown(sagas, state, steps, reply),
    toInput(state) {
      const open = openRequestsOf(state, steps, runtime.clock.now());
      const meant = open.filter((request) => isMeant(request, steps, reply));
      return { type: 'done', step: chooseAllowed(sagas, state, meant, reply).instance, answer };
    },
  });
}

/** A caller learns nothing of a saga that is not theirs, or that has never asked them. */
function checkKnown(sagas: Sagas, state: SagaState, steps: ReplyStep[], { caller, guards }: GivenReply): void {
  const namesUsers = caller.role !== 'operator' && steps.every(({ from }) => from);
  const isStranger = namesUsers && !askedUsersOf(state).some((user) => user === userOf(caller));
  if (state.status === 'absent' || isStranger || !isOwnedBy(caller, guards, sagas.inputOf(state)))
    throw new UncountedReply('saga-unknown', `There is no such ${sagas.definition.title}.`);
}

function isMeant({ instance, from, item }: OpenRequest, steps: ReplyStep[], reply: GivenReply): boolean {
  const { caller, data, onBehalfOf } = reply;
  const step = steps.find(({ name }) => name === baseOf(instance));
  if (namesOtherItem(step?.list?.by, data, item)) return false;
  if (caller.role === 'operator') return from === undefined || from === (onBehalfOf ?? from);
  // A wait that began before its step got `from` names nobody, and its route may have no other guard.
  return from === undefined ? !step?.from : from === userOf(caller);
}

function namesOtherItem(by: string | undefined, data: unknown, item: string | undefined): boolean {
  const named = by === undefined ? undefined : (asRecord(data)[by] as string | number | undefined);
  return named !== undefined && String(named) !== item;
}

function chooseAllowed(sagas: Sagas, state: SagaState, meant: OpenRequest[], { caller, guards, data }: GivenReply) {
  const saga = underway(state);
  if (!saga || meant.length === 0)
    throw new UncountedReply('saga-not-asking', `This ${sagas.definition.title} does not wait for this reply.`);
  const allowed = meant.find(
    ({ instance }) => !guards.allow || isAllowed(caller, guards, data, sagas.parts.commands.knownAt(saga, instance)),
  );
  if (!allowed) throw new UncountedReply('forbidden', 'The rule of this route does not allow that.');
  return allowed;
}

function userOf(caller: Caller): string | undefined {
  return caller.role === 'customer' ? caller.customerId : undefined;
}

/** Whether an error says that a reply has not counted. The saga may still ask this caller, so that answer is kept under the request's key. */
export function isUncountedReply(error: unknown): error is Problem {
  return error instanceof UncountedReply;
}
