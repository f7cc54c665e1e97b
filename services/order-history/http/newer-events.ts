import { part, type Envelope } from 'tradewind';

export interface NewerEventsQuery {
  orderId: string;
  /** The order's version in the view; 0 if the view lacks the order. */
  after: number;
  /** When to give up, in epoch milliseconds. */
  deadline: number;
  traceparent: string | undefined;
}

/** Resolves with undefined if orders is down, slow or refuses, or if its address is not configured. */
type FetchEvents = (query: NewerEventsQuery) => Promise<Envelope[] | undefined>;

/** The part that fetches an order's events after a version from the service orders. */
export const newerEvents = part<FetchEvents>({
  calls: [{ service: 'orders', optional: true }],
  create({ http, runtime }) {
    if (!http) runtime.logger.warn({}, 'ORDERS_URL is not set: a read without minVersion may miss a recent write');
    const value: FetchEvents = async ({ orderId, after, deadline, traceparent }) => {
      const path = `/orders/${encodeURIComponent(orderId)}/stream?after=${after}`;
      const headers = {
        accept: 'application/json',
        'x-caller': 'service:order-history',
        ...(traceparent !== undefined && { traceparent }),
      };
      const sent = http?.send({ service: 'orders', method: 'GET', path, headers, deadline });
      const response = await sent?.catch(() => undefined);
      return response?.status === 200 ? parseEvents(response.body) : undefined;
    };
    return { value };
  },
});

/** Parses and validates the response, since a wrong address may lead to a server that answers 200 with anything. */
function parseEvents(body: Buffer): Envelope[] | undefined {
  try {
    const { events } = JSON.parse(body.toString()) as { events?: Envelope[] };
    return Array.isArray(events) ? events : undefined;
  } catch {
    return undefined;
  }
}
