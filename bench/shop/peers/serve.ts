import { createServer, request, type IncomingMessage, type RequestListener } from 'node:http';
import { json } from 'node:stream/consumers';
import type { OrderToPlace } from '@tradewind/shop/demo/workload.ts';

export type Order = Pick<OrderToPlace, 'customerId' | 'paymentMethod' | 'lines'> & { orderId: string };

/** The simulated provider of the shop takes up to this long for a payment. */
export const PROVIDER_MS = 20;

/** Reports that the process is ready, and passes all other requests to `handle`. */
export function serve(port: number, handle: RequestListener = (_, response) => response.writeHead(404).end()): void {
  createServer((asked, response) => (asked.url === '/health/ready' ? response.end() : handle(asked, response))).listen(
    port,
    '127.0.0.1',
  );
}

/** Answers `POST /orders` once `place` has made the order durable. */
export function acceptOrders(place: (order: Order) => Promise<unknown>): RequestListener {
  return async (asked, response) => {
    const order = (await json(asked)) as Order;
    await place(order);
    response.writeHead(202, { 'content-type': 'application/json' }).end(JSON.stringify({ orderId: order.orderId }));
  };
}

/** Passes a request on to another process. */
export function forwardTo(port: number): RequestListener {
  return (asked, response) => {
    const { method, url: path, headers } = asked;
    const answer = (reply: IncomingMessage) => reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers));
    asked.pipe(request({ host: '127.0.0.1', port, method, path, headers }, answer));
  };
}
