import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { parseAddresses } from '../discovery/address.ts';
import { Discovery } from '../discovery/discovery.ts';
import { countFailures } from '../program-failures.ts';
import type { ServicesClientOptions } from '../services-client.ts';
import { createResolver } from '../system/resolver.ts';
import { openServicesClient } from './services-client.ts';

/**
 * Opens a balancing client for the replicas of one program that is no Tradewind service. It signs no caller.
 * @param program `url` is a list of addresses, and `health` the path of its probes.
 */
export function openProgramClient(
  { url, health }: { url: string; health: string | undefined },
  options: Omit<ServicesClientOptions, 'endpointsOf'>,
): HttpClient & { close(): Promise<void> } {
  const discovery = new Discovery(parseAddresses(url), { resolve: createResolver(), ...options });
  const client = openServicesClient(
    { ...options, isForeign: true, endpointsOf: () => discovery.endpoints },
    (probes) => ({
      async send(probe) {
        const answer = await probes.send({ ...probe, path: health ?? probe.path });
        return answer.status < (health ? 300 : 502) ? { ...answer, status: 200 } : answer;
      },
    }),
  );
  const counted = countFailures(client, options);
  return {
    async send(request) {
      await (discovery.endpoints.length === 0 ? discovery.started : discovery.noteCall());
      return counted.send(request);
    },
    close: () => (discovery.close(), client.close()),
  };
}
