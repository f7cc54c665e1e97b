import type { RouteResponse, RouteRequest } from '@tradewind/chassis/http/route.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import {
  MAX_WAIT_SECONDS,
  outcomeChannel,
  OUTCOME_PENDING,
  OUTCOME_TOLD,
  ACCEPTED_AS,
} from '../../http/prefer-wait.ts';
import { writtenSchema } from '../../http/write-request.ts';
import { encodeWrite } from '../../http/write-token.ts';
import { outcomeOf } from '../domain/state.ts';
import type { Sagas } from '../runtime/sagas.ts';
import { toShownCancellation, type Audience } from './shown-cancellation.ts';

export const detailSchema = z
  .string()
  .optional()
  .meta({ description: 'Only operators get it, unless the route shows it to all.' });

export const decidedResponse = {
  description: `Its outcome, for a request with the header \`Prefer: wait=SECONDS\`, if that is decided in time. The longest wait is ${MAX_WAIT_SECONDS} s.`,
  schema: writtenSchema.extend({
    outcome: z.enum(['confirmed', 'cancelled']),
    reason: z.string().optional(),
    detail: detailSchema,
  }),
};

/** Returns a start's first response as the store would give it, if the request is a repetition that has it from the gateway. */
export function toReplay({
  accepted,
  caller,
  headers: { [ACCEPTED_AS]: sent },
}: RouteRequest): RouteResponse | undefined {
  // Only a named caller proves that a request comes from the gateway.
  const body: unknown =
    sent === undefined || caller.role === 'anonymous' ? accepted?.body : JSON.parse(decodeURIComponent(sent));
  return body ? { status: 202, body, headers: { 'idempotent-replay': 'true' } } : undefined;
}

/**
 * Returns a saga from the cache, if that is current: an outcome never changes, and a saga that this request has written is as
 * the cache has it.
 */
export function peekAfter(sagas: Sagas, id: string, { headers }: RouteResponse) {
  const cached = sagas.peek(id);
  const isCurrent = outcomeOf(cached.state) ?? (cached.state.status !== 'absent' && !headers?.['idempotent-replay']);
  return isCurrent ? cached : undefined;
}

/** Answers a start that prefers to wait: with the saga's outcome, or with a 202 that tells the gateway to ask again. */
export async function withOutcome(
  sagas: Sagas,
  accepted: RouteResponse,
  seconds: number,
  { tenant, ...audience }: Audience & { tenant: string | undefined },
): Promise<RouteResponse> {
  const written = writtenSchema.safeParse(accepted.body).data;
  if (!written) return accepted;
  // The stored response has the id, since each repetition of a request without one makes another.
  const id = scopedId(tenant, written.id);
  const { stream, version, state } = peekAfter(sagas, id, accepted) ?? (await sagas.loadVersioned(id));
  const [outcome, { service }] = [outcomeOf(state), sagas.definition.contract];
  if (!outcome)
    return { ...accepted, headers: { ...accepted.headers, [OUTCOME_PENDING]: outcomeChannel(service, stream) } };
  const after = encodeWrite({ service, stream, version });
  const headers = { ...accepted.headers, [OUTCOME_TOLD]: `wait=${seconds}` };
  return { status: 200, headers, body: { ...written, after, outcome, ...toShownCancellation(state, audience) } };
}
