import { createUndiciHttpClient } from '@tradewind/chassis/http/undici/client.ts';
import { createServicesClient, type ServicesClient, type ServicesClientOptions } from '../services-client.ts';

/** To one replica. Event streams and slow downloads keep theirs: only the limits for requests may bound them. */
const MAX_CONNECTIONS = 10_000;

/** HTTP to the replicas of services, over kept connections. */
export function openServicesClient(options: ServicesClientOptions): ServicesClient {
  const { clock } = options;
  const onHangUp = (origin: string): void => client.observeHangUp(origin);
  const http = createUndiciHttpClient({ clock, connections: MAX_CONNECTIONS, onHangUp });
  const probes = createUndiciHttpClient({ clock, connections: 2, onHangUp });
  const client = createServicesClient({ ...options, http, probes, lightSignals: true });
  return {
    ...client,
    async close() {
      await client.close();
      await Promise.all([http.close(), probes.close()]);
    },
  };
}
