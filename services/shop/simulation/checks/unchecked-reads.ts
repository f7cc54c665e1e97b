import type { HttpClient } from '@tradewind/chassis/http/client.ts';

const STREAM_PATH = /^\/orders\/([^/]+)\/stream\?/;

/**
 * Records the orders for which order-history got no answer from the orders service. Only a read of such an order may be
 * stale, and only if it has no `minVersion`.
 */
export function noteUncheckedReads(http: HttpClient, orderIds: Set<string>): HttpClient {
  return {
    async send(request) {
      const orderId = STREAM_PATH.exec(request.path)?.[1];
      if (orderId === undefined) return http.send(request);
      let status: number | undefined;
      try {
        const response = await http.send(request);
        ({ status } = response);
        return response;
      } finally {
        // A 4xx is a mistake of order-history, not a fault, and excuses nothing.
        if (status === undefined || status >= 429) orderIds.add(orderId);
      }
    },
  };
}
