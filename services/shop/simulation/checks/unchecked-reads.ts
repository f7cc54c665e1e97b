import type { HttpClient } from '@tradewind/chassis/http/client.ts';

const STREAM_PATH = /^\/orders\/([^/]+)\/stream\?/;

/**
 * Records the orders for which order-history got no answer from the service orders. Only a read of those may miss a
 * write, unless it names a version.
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
