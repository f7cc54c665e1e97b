import type { RouteResponse } from '@tradewind/chassis/http/route.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { outcomeChannel, OUTCOME_PENDING, OUTCOME_TOLD } from '../../http/prefer-wait.ts';
import { AFTER_HEADER, decodeWrite, encodeWrite } from '../../http/write-token.ts';
import type { PartContext } from '../../parts/part.ts';
import { cancellationOf, outcomeOf } from '../../sagas/domain/state.ts';
import { peekAfter } from '../../sagas/routes/outcome.ts';
import { isSaga } from '../../sagas/saga.ts';
import type { TablesWritten } from '../../tables/write.ts';
import type { OwnRoute, SagaWritten, Written } from '../own-route-types.ts';

/** The answer to a write, with what `read` gets as `written` if that is known already. */
export interface Answered {
  response: RouteResponse;
  written?: Written | TablesWritten | undefined;
}

interface Waiting {
  own: OwnRoute;
  context: PartContext;
  seconds: number;
  /** Calls the route's `answer` again. */
  answer(written: SagaWritten): RouteResponse;
}

/**
 * Answers a write to a saga whose request prefers to wait: with the outcome, or with the first answer and a header that tells
 * the gateway to repeat the request. Any other answer is returned as it is.
 */
export async function withOutcome(first: Answered, waiting: Waiting): Promise<Answered> {
  const { own, context, seconds } = waiting;
  const { response } = first;
  const write = decodeWrite(response.headers?.[AFTER_HEADER] ?? '');
  const saga = own.uses.filter(isSaga).find(({ storedAs }) => write?.stream.startsWith(`${storedAs}-`));
  if (!write || !saga) return first;
  const id = write.stream.slice(`${saga.storedAs}-`.length);
  const sagas = context.use(saga);
  const { version, state } = peekAfter(sagas, id, response) ?? (await sagas.loadVersioned(id));
  const outcome = outcomeOf(state);
  if (!outcome) {
    const channel = outcomeChannel(write.service, write.stream);
    return { ...first, response: withHeaders(response, { [OUTCOME_PENDING]: channel }) };
  }
  const written = { id: unscopedId(id), after: encodeWrite({ ...write, version }), outcome, ...cancellationOf(state) };
  const told = { ...runtimeHeadersOf(response), [AFTER_HEADER]: written.after, [OUTCOME_TOLD]: `wait=${seconds}` };
  return { response: withHeaders(waiting.answer(written), told), written };
}

/** Returns the headers that the runtime has added to an answer. They stay when another answer replaces it. */
export function runtimeHeadersOf({ headers = {} }: RouteResponse): Record<string, string> {
  const names = [AFTER_HEADER, 'idempotent-replay', OUTCOME_PENDING, OUTCOME_TOLD];
  return Object.fromEntries(Object.entries(headers).filter(([name]) => names.includes(name)));
}

export function withHeaders(response: RouteResponse, headers: Record<string, string>): RouteResponse {
  return { ...response, headers: { ...response.headers, ...headers } };
}
