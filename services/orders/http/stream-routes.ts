import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { orderId, streamName } from '@tradewind/contracts/ids.ts';
import { z } from 'zod';

const streamSchema = z.strictObject({
  events: z.array(z.looseObject({})).meta({ description: 'CloudEvents, as the log carries them.' }),
});

/** Creates the route from which order-history fetches the events that its view of an order may lack. */
export function streamRoutes({ store }: { store: Pick<EventStore, 'load'> }): Route[] {
  return [
    defineRoute({
      method: 'GET',
      path: '/orders/{orderId}/stream',
      operationId: 'readOrderStream',
      summary: "The events of an order's own stream after a version, read from the store.",
      tag: 'Orders',
      audience: 'internal',
      roles: ['service'],
      params: z.strictObject({ orderId }),
      query: z.strictObject({ after: z.coerce.number().pipe(z.int32().min(0)).default(0) }),
      responses: { 200: { description: 'Oldest first; none if there is no such order.', schema: streamSchema } },
      problems: [],
      async handle({ params: { orderId }, query: { after } }) {
        const [stream] = await store.load([{ stream: streamName.order(orderId), after }]);
        return { status: 200, body: { events: stream?.events ?? [] } };
      },
    }),
  ];
}
