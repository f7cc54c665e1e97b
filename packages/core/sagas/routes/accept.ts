import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { IdempotencyKey, RouteResponse } from '@tradewind/chassis/http/route.ts';
import { IdempotentResponses, type RemakeResponse } from '@tradewind/event-store/idempotent-responses.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import type { Owner } from '../../commands/engine-events.ts';
import { keepRefusal } from '../../http/keep-refusal.ts';
import { encodeWrite } from '../../http/write-token.ts';
import type { PartContext } from '../../parts/part.ts';
import type { SagaState } from '../domain/state.ts';
import type { Cause } from '../runtime/changes.ts';
import type { InputOptions, Sagas } from '../runtime/sagas.ts';
import { isUncountedReply } from './give-reply.ts';
import { sagaProblems } from './problems.ts';

type Write = (respond: InputOptions['respond']) => Promise<void>;

/** Creates the function that runs a write once for each key, stores its response with it, and returns that response. */
export function acceptOnce(context: PartContext) {
  const {
    contract: { service },
    store,
    runtime,
  } = context;
  const responses = new IdempotentResponses(store);
  const accepted = (id: string, { stream, version }: { stream: string; version: number }): RouteResponse => ({
    status: 202,
    body: { id: unscopedId(id), after: encodeWrite({ service, stream, version }) },
  });
  const remake: RemakeResponse = (written) => accepted(written.events[0].partitionkey, written);
  return (key: IdempotencyKey, id: string, write: Write, requestId?: string): Promise<RouteResponse> =>
    responses.respondOnce(
      key,
      runtime.clock.now(),
      async (keep) => {
        let response: RouteResponse = { status: 202 };
        try {
          await write((written) => keep((response = accepted(id, written))));
        } catch (error) {
          if (!isUncountedReply(error)) throw error;
          return keepRefusal(context, mapErrorToProblem(error, sagaProblems, requestId).response, keep);
        }
        return response;
      },
      remake,
    );
}

/** A request to start a saga that has passed the checks of its route. */
export interface StartRequest {
  key: IdempotencyKey;
  id: string;
  /** The parsed input. */
  data: unknown;
  cause: Cause;
  /** Set if the start was asked for some time ago. */
  origin?: InputOptions['origin'];
  owner?: Owner | undefined;
  /** May refuse the start. A repeated request has its answer, and is not checked again. */
  admit?(): void;
}

/** Creates the function that starts a saga once for each key. It throws Problem `saga-exists` · `person-erased`. */
export function startOnce(context: PartContext, sagas: Sagas): (request: StartRequest) => Promise<RouteResponse> {
  const accept = acceptOnce(context);
  return ({ key, id, data, cause, origin, owner, admit }) => {
    const check = (state: SagaState): void => {
      checkAbsent(sagas, state);
      admit?.();
    };
    return accept(key, id, async (respond) => {
      if (context.personal) await context.personal.checkNotErased(sagas.definition.input, data);
      await sagas.startParsed(data, { cause, origin, owner, check, respond });
    });
  };
}

/** @throws Problem `saga-exists` unless no saga has this id. */
export function checkAbsent({ definition }: Sagas, { status }: SagaState): void {
  if (status !== 'absent') throw new Problem('saga-exists', `This id is taken by another ${definition.title}.`);
}
