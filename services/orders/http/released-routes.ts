import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { orderId, streamName } from '@tradewind/contracts/ids.ts';
import { toLineage } from '@tradewind/declaration/routes/write-request.ts';
import { operatorRoutes } from '@tradewind/sagas/routes/operator-routes.ts';
import { sagaProblems } from '@tradewind/sagas/routes/problems.ts';
import { defineRoute, part, Refusal, z, type PartContext } from 'tradewind';
import { orderSaga } from '../saga/saga.ts';
import { problems } from './problems.ts';

const params = z.strictObject({ orderId });

/** The routes for the order saga and an order's events, as first released. A new service gets such routes from the runtime. */
export const releasedRoutes = part({
  uses: [orderSaga],
  create: (context) => ({
    problems: { ...problems, ...sagaProblems },
    // The routes of every saga come last, so that `/sagas/saga/resume` still resumes an order whose id is "saga".
    routes: [
      readStream(context),
      listParked(context),
      resume(context),
      ...operatorRoutes(context, context.use(orderSaga)),
    ],
  }),
});

/** order-history fetches from here the events that its view of an order may lack. */
function readStream({ store }: PartContext) {
  const events = z.array(z.looseObject({})).meta({ description: 'CloudEvents, as the log carries them.' });
  return defineRoute({
    method: 'GET',
    path: '/orders/{orderId}/stream',
    operationId: 'readOrderStream',
    summary: "The events of an order's own stream after a version, read from the store.",
    tag: 'Orders',
    audience: 'internal',
    roles: ['service'],
    params,
    query: z.strictObject({ after: z.coerce.number().pipe(z.int32().min(0)).default(0) }),
    responses: {
      200: { description: 'Oldest first; none if there is no such order.', schema: z.strictObject({ events }) },
    },
    problems: [],
    async handle({ params: { orderId }, query: { after } }) {
      const [stream] = await store.load([{ stream: streamName.order(orderId), after }]);
      return { status: 200, body: { events: stream?.events ?? [] } };
    },
  });
}

function listParked({ use }: PartContext) {
  const since = z.iso.datetime().meta({ description: 'When it was parked.' });
  const schema = z
    .strictObject({
      sagas: z.array(z.strictObject({ orderId, step: z.string(), detail: z.string(), since })),
      complete: z.boolean().meta({ description: 'False where there may be more than are listed.' }),
    })
    .meta({ id: 'ParkedSagas' });
  return defineRoute({
    method: 'GET',
    path: '/sagas',
    operationId: 'listParkedSagas',
    summary: 'Sagas that wait because a compensation failed permanently.',
    tag: 'Sagas',
    audience: 'public',
    roles: ['operator'],
    problems: [],
    responses: { 200: { description: 'The parked ones, longest first.', schema } },
    async handle() {
      const { failed, complete } = await use(orderSaga).listFailed();
      const sagas = failed.map(({ id, since, ...rest }) => ({
        orderId: id,
        ...rest,
        since: new Date(since).toISOString(),
      }));
      return { status: 200, body: { sagas, complete } };
    },
  });
}

function resume({ use }: PartContext) {
  return defineRoute({
    method: 'POST',
    path: '/sagas/{orderId}/resume',
    operationId: 'resumeSaga',
    summary: 'Try the failed compensation of a saga again.',
    tag: 'Sagas',
    audience: 'public',
    roles: ['operator'],
    params,
    responses: { 202: { description: 'Resumed.', schema: z.strictObject({ orderId }) } },
    problems: ['order-unknown', 'saga-not-parked'],
    async handle(request) {
      const { orderId } = request.params;
      await use(orderSaga).resume(orderId, formatCaller(request.caller), {
        cause: toLineage(orderId, request),
        check({ status }) {
          if (status === 'absent') throw new Refusal('order-unknown', 'There is no such order.');
          if (status !== 'compensation-failed')
            throw new Refusal('saga-not-parked', 'The saga of this order is not parked.');
        },
      });
      return { status: 202, body: { orderId } };
    },
  });
}
