import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { createUndiciHttpClient, type UndiciOptions } from '@tradewind/chassis/http/undici/client.ts';
import { createServicesClient, type ServicesClient, type ServicesClientOptions } from '../services-client.ts';

/**
 * The most connections to one replica. It is high because event streams and slow downloads hold theirs, and only the
 * request limits should bound them.
 */
const MAX_CONNECTIONS = 10_000;

/**
 * Opens an HTTP client for the replicas of services, with keep-alive connections.
 * @param adaptProbes for replicas that tell their health in another way than by `/health/ready`.
 */
export function openServicesClient(
  options: ServicesClientOptions & Pick<UndiciOptions, 'isForeign'>,
  adaptProbes = (probes: HttpClient) => probes,
): ServicesClient {
  const { clock, isForeign } = options;
  const onHangUp = (origin: string): void => client.observeHangUp(origin);
  const http = createUndiciHttpClient({ clock, connections: MAX_CONNECTIONS, isForeign, onHangUp });
  const probes = createUndiciHttpClient({ clock, connections: 2, isForeign, onHangUp });
  const client = createServicesClient({ ...options, http, probes: adaptProbes(probes), lightSignals: true });
  return {
    ...client,
    async close() {
      await client.close();
      await Promise.all([http.close(), probes.close()]);
    },
  };
}
