import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { decodeOrderEvents, type RecordedEvent } from '../domain/recorded-event.ts';

export interface NewerEventsQuery {
  orderId: string;
  /** The order's version in the view; 0 if the view lacks the order. */
  after: number;
  /** The request's deadline, in epoch milliseconds. */
  deadline: number;
  traceparent: string | undefined;
}

/**
 * Fetches an order's events after a version from the service orders.
 * @returns undefined if orders is down, slow, refuses, is of a release without that route, or has events that this
 * release cannot decode.
 */
export async function fetchNewerEvents(
  http: HttpClient,
  { orderId, after, deadline, traceparent }: NewerEventsQuery,
): Promise<RecordedEvent[] | undefined> {
  try {
    const { status, body } = await http.send({
      service: 'orders',
      method: 'GET',
      path: `/orders/${encodeURIComponent(orderId)}/stream?after=${after}`,
      headers: {
        accept: 'application/json',
        'x-caller': 'service:order-history',
        ...(traceparent !== undefined && { traceparent }),
      },
      deadline,
    });
    const events = status === 200 ? parseEvents(body) : undefined;
    return events && decodeOrderEvents(events);
  } catch (error) {
    if (error instanceof CodedError) return undefined;
    throw error;
  }
}

/** Parses and validates the response, since a wrong address may lead to a server that answers 200 with anything. */
function parseEvents(body: Buffer): Envelope[] | undefined {
  try {
    const { events } = JSON.parse(body.toString()) as { events?: Envelope[] };
    return Array.isArray(events) ? events : undefined;
  } catch {
    return undefined;
  }
}
