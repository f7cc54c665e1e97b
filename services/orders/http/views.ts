import type { Cause, LoadedOrder } from '../orders.ts';
import type { RouteRequest, RouteResponse } from '@tradewind/chassis/http/route.ts';
import { orderId } from '@tradewind/contracts/ids.ts';
import { money } from '@tradewind/messages/money.ts';
import { z } from 'zod';

export const orderAcceptedSchema = z
  .strictObject({
    orderId,
    status: z.enum(['placed', 'confirmed', 'cancelled']),
    version: z
      .int()
      .min(1)
      .meta({ description: "Events in the order's stream: pass it as `minVersion` to read your own write." }),
    total: money,
  })
  .meta({ id: 'OrderAccepted' });

export const orderHeaders = {
  location: 'Where the order is. A GET there shows this change at once.',
  etag: 'Names the version of the order: send it as `If-Match` to change only that, or as `minVersion` to read it.',
};

/** The form of an order's `Location`: `/orders/ID`, or with `?minVersion=` as in release 0.2.0. */
export type OrderLocation = 'plain' | 'versioned';

/** Builds the response after a change to an order, with the `Location` at which to read it. */
export function toOrderResponse(
  status: number,
  orderId: string,
  { state, version }: LoadedOrder,
  form: OrderLocation,
): RouteResponse {
  if (state.status === 'absent') throw new Error(`order ${orderId} is absent after its change`);
  const query = form === 'versioned' ? `?minVersion=${version}` : '';
  return {
    status,
    headers: { location: `/orders/${orderId}${query}`, etag: `"${version}"` },
    body: { orderId, status: state.status, version, total: state.total } satisfies z.infer<typeof orderAcceptedSchema>,
  };
}

export function toCause({ requestId, traceparent }: Pick<RouteRequest, 'requestId' | 'traceparent'>): Cause {
  return { causationid: requestId, ...(traceparent !== undefined && { traceparent }) };
}
