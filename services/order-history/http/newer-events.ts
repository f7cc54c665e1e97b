import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { decodeOrderEvents, type RecordedEvent } from '../domain/recorded-event.ts';

export interface NewerEventsQuery {
  orderId: string;
  /** The version that the view has; 0 if it lacks the order. */
  after: number;
  /** Epoch milliseconds. */
  deadline: number;
  traceparent: string | undefined;
}

/**
 * Asks orders for the events of an order's own stream that follow a version.
 * @returns undefined if orders does not tell: it is down, slow, refuses, is of a release without that route, or has
 *   events that this release cannot decode.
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

/** An address that is set wrongly may lead to a server that answers 200 with anything. */
function parseEvents(body: Buffer): Envelope[] | undefined {
  try {
    const { events } = JSON.parse(body.toString()) as { events?: Envelope[] };
    return Array.isArray(events) ? events : undefined;
  } catch {
    return undefined;
  }
}
