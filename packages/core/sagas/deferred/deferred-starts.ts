import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import type { IdempotencyKey, Route, RouteRequest, RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import type { RouteSpec } from '../../http/route.ts';
import { checkAllowed, toLineage, WriteRequest } from '../../http/write-request.ts';
import type { Part, PartContext } from '../../parts/part.ts';
import type { DeclaredService } from '../../services/service.ts';
import { isStartRoute } from '../declared-routes.ts';
import { acceptOnce, checkAbsent } from '../routes/accept.ts';
import { createStartCheck } from '../routes/check-start.ts';
import { createSagaRoute } from '../routes/saga-routes.ts';
import { isSaga, type Saga } from '../saga.ts';
import { startsConsumer } from './consumer.ts';
import { encodeStart, startsQueueOf } from './message.ts';

/**
 * What a request to a saga's start route may ask for in place of the start. `prepare` makes all checks, and answers with
 * the message for the queue of deferred starts. `look` answers 204 until that message has started the saga. For a key
 * that has started its saga, both give the stored response.
 */
export type Deferral = 'prepare' | 'look';

/** The body of the answer to `prepare`. */
export interface PreparedStart {
  id: string;
  queue: string;
  envelope: Envelope;
}

/** Returns the header `Prefer` that asks for a deferral. Clients over HTTP cannot send it, since they lack the secret. */
export function preferDeferral(deferral: Deferral, secret: string): string {
  return `tradewind-${deferral}=${secret}`;
}

/**
 * Lets a service start sagas from its queue of deferred starts, which the transactions of an application write to. A
 * service without a route that starts a saga is returned as it is.
 * @param secret if given, those routes also answer the requests of `preferDeferral`.
 */
export function withDeferredStarts(declared: DeclaredService, secret?: string): DeclaredService {
  if (!declared.parts.some(isStartRoute)) return declared;
  const parts = declared.parts.map((part) => (secret === undefined ? part : deferring(part, secret)));
  return { ...declared, parts: [...parts, startsConsumer(declared.parts.filter(isSaga))] };
}

function deferring(part: Part, secret: string): Part {
  if (!isStartRoute(part)) return part;
  const { serves } = part;
  return {
    ...part,
    kind: 'saga-starts',
    create(context) {
      const created = createSagaRoute(part, context);
      const { prepare, look } = createDeferrals(context, serves.target as Saga, serves.route);
      const byHeader = new Map([
        [preferDeferral('prepare', secret), prepare],
        [preferDeferral('look', secret), look],
      ]);
      const routes = (created.routes ?? []).map((route): Route => ({
        ...route,
        handle: (request) => byHeader.get(request.headers['prefer'] ?? '')?.(request) ?? route.handle(request),
      }));
      return { ...created, routes };
    },
  };
}

function createDeferrals(context: PartContext, saga: Saga, route: RouteSpec): Record<Deferral, Route['handle']> {
  const { definition } = saga;
  const sagas = context.use(saga);
  const reader = new WriteRequest(definition.input.definition.schema, route, definition.id);
  const findResponse = createResponseFinder(context);
  const checkStart = createStartCheck(context, definition);
  return {
    look: async (request) => (await findResponse(requireIdempotencyKey(request))) ?? { status: 204 },
    async prepare(request: RouteRequest) {
      const key = requireIdempotencyKey(request);
      const { id, data } = reader.read(request, context.runtime.random);
      checkAllowed(request.caller, route, data);
      // The saga is loaded first: one that this key starts between the two reads must not count as another's.
      const state = await sagas.load(id);
      const first = await findResponse(key);
      if (first) return first;
      checkAbsent(sagas, state);
      checkStart(request.caller, id, data);
      await context.personal?.checkNotErased(definition.input, data);
      const envelope = await encodeStart(context, definition, { key, id, data, cause: toLineage(id, request) });
      const body: PreparedStart = { id: unscopedId(id), queue: startsQueueOf(context.contract.service), envelope };
      return { status: 200, body };
    },
  };
}

/** Creates the function that finds the stored response of a key. It throws Problem `idempotency-key-reused`. */
function createResponseFinder(context: PartContext): (key: IdempotencyKey) => Promise<RouteResponse | undefined> {
  const accept = acceptOnce(context);
  // A write that fails is answered with the stored response, if there is one.
  const unwritten = new Error('nothing is written');
  return (key) =>
    accept(key, '', () => Promise.reject(unwritten)).catch((error: unknown) => {
      if (error !== unwritten) throw error;
      return undefined;
    });
}
