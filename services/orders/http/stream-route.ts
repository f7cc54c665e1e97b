import { orderId, streamName } from '@tradewind/contracts/ids.ts';
import { defineRoute, part, z, type PartContext } from 'tradewind';

export const streamRoute = part({ create: (context) => ({ routes: [readStream(context)] }) });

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
    params: z.strictObject({ orderId }),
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
