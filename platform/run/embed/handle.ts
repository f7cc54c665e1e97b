import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { ProblemDetails } from '@tradewind/chassis/http/problem.ts';
import { withQuery } from '@tradewind/chassis/http/query-string.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import { RequestFailed } from '@tradewind/chassis/http/request-failed.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { preferDeferral, type Deferral, type PreparedStart } from '@tradewind/core/sagas/deferred/deferred-starts.ts';
import type { Saga } from '@tradewind/core/sagas/saga.ts';
import { senderOf, type OrmConnection, type SendStatement } from '@tradewind/core/tables/orm-statements.ts';
import { toParameters } from '@tradewind/core/views/reading/query.ts';
import type { Ask } from './caller.ts';
import { embedErrors } from './errors.ts';
import type { Addressed, Call } from './find-route.ts';
import type { DeferredStart, Handle, WriteOptions, Written } from './types.ts';

export interface HandleContext {
  ask: Ask;
  findRoute(caller: Caller, call: Call): Addressed;
  /** Stores a prepared start in the application's transaction. */
  enqueue(send: SendStatement, prepared: PreparedStart): Promise<void>;
  /** The secret that the services' start routes accept deferrals with. */
  secret: string;
  clock: Clock;
  random: Random;
}

const STARTED_WITHIN_MS = 10_000;
const [FIRST_PAUSE_MS, MAX_PAUSE_MS] = [5, 250];

/** Creates the handle of one caller. Each call becomes a request to the gateway, without a socket. */
export function createHandle(context: HandleContext, caller: Caller): Handle {
  const { findRoute, random } = context;
  const send = <Answer>(request: RawRequest) => sendRequest<Answer>(context, caller, request);
  const write = async <Answer>(call: Call, { key = random.id() }: WriteOptions = {}) =>
    send<Answer>(toWrite(findRoute(caller, call), key, call.action !== 'cancel'));
  const read = async <Answer>(call: Call, query: object = {}) => {
    const { path, rest } = findRoute(caller, call);
    return send<Answer>(toRead(path, { ...rest, ...query }));
  };
  const start = async (saga: Saga, input: unknown, options: WriteOptions & { transaction?: OrmConnection } = {}) => {
    const call: Call = { action: 'start', target: saga, fields: input };
    // A transaction that is undefined by mistake must not start the saga for good.
    if (!('transaction' in options)) return write<Written>(call, options);
    const request = toWrite(findRoute(caller, call), options.key ?? random.id(), true);
    return startLater(context, caller, request, options.transaction);
  };
  return {
    start: start as Handle['start'],
    cancel: (target, id, options) => write({ action: 'cancel', target, id }, options),
    send: async (target, data, options) => {
      if (options && 'transaction' in options)
        throw embedErrors.error('transaction-invalid', 'only the start of a saga can join a transaction');
      return write({ action: 'send', target, fields: data }, options);
    },
    progress: (target, id) => orUndefined('saga-unknown', read({ action: 'progress', target, id })),
    get: (target, id, { where, after } = {}) =>
      orUndefined('row-unknown', read({ action: 'get', target, id, fields: where }, { after })),
    list: (target, { where, after, cursor, limit, ...order } = {}) =>
      read({ action: 'list', target, fields: where }, { ...toParameters(order), after, cursor, limit }),
    query: (target, fields) => orUndefined('row-unknown', read({ action: 'query', target, fields })) as never,
    totals: (target, { where, after, cursor, limit } = {}) =>
      read({ action: 'totals', target, fields: where }, { after, cursor, limit }),
  };
}

async function startLater(
  context: HandleContext,
  caller: Caller,
  request: RawRequest,
  transaction: OrmConnection | undefined,
): Promise<DeferredStart> {
  const { clock, secret } = context;
  const send = senderOf(transaction);
  if (!send)
    throw embedErrors.error(
      'transaction-invalid',
      'the transaction must have a method query(text, values), or be one of Drizzle, Kysely or Prisma',
    );
  const ask = <Answer>(deferral: Deferral) =>
    sendRequest<Answer>(context, caller, {
      ...request,
      headers: { ...request.headers, prefer: preferDeferral(deferral, secret) },
    });
  const prepared = await ask<PreparedStart | Written>('prepare');
  const { id } = prepared;
  // The application's other writes would otherwise commit a second time, without a saga.
  if (!('envelope' in prepared))
    throw embedErrors.error('start-repeated', `this key has started ${id} already: roll the transaction back`);
  await context.enqueue(send, prepared);
  return {
    id,
    async started(withinMs = STARTED_WITHIN_MS) {
      const end = clock.elapsed() + withinMs;
      for (let polls = 0; ; polls++) {
        const written = await ask<Written | undefined>('look');
        if (written) return written;
        if (clock.elapsed() >= end)
          throw embedErrors.error(
            'start-pending',
            `${id} has not started within ${withinMs} ms: its transaction is open or rolled back, or see \`tradewind dead-letters\``,
          );
        await clock.sleep(backoffMs(polls, FIRST_PAUSE_MS, MAX_PAUSE_MS));
      }
    },
  };
}

/** @throws RequestFailed */
async function sendRequest<Answer>({ ask }: HandleContext, caller: Caller, request: RawRequest): Promise<Answer> {
  const { status, body } = await ask(caller, request);
  const answer: unknown = body.length === 0 ? undefined : JSON.parse(body.toString());
  if (status >= 400) throw new RequestFailed(answer as ProblemDetails);
  return answer as Answer;
}

function toWrite({ path, rest }: Addressed, key: string, hasBody: boolean): RawRequest {
  const headers = { 'content-type': 'application/json', 'idempotency-key': key };
  return { method: 'POST', path, headers, body: Buffer.from(hasBody ? JSON.stringify(rest) : '') };
}

function toRead(path: string, values: Record<string, unknown>): RawRequest {
  return { method: 'GET', path: withQuery(path, Object.entries(values)), headers: {}, body: Buffer.alloc(0) };
}

async function orUndefined<Answer>(code: string, answer: Promise<Answer>): Promise<Answer | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof RequestFailed && error.code === code) return undefined;
    throw error;
  }
}
