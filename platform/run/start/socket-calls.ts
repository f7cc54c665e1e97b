import { randomBytes } from 'node:crypto';
import { openServicesClient } from '@tradewind/balancer/undici/services-client.ts';
import { bodyRulesOf } from '@tradewind/chassis/http/body-rules.ts';
import { signCallers, verifyCallers } from '@tradewind/chassis/http/caller-proof.ts';
import { listen, type ListeningServer } from '@tradewind/chassis/http/express/listen.ts';
import type { ServiceCalls } from '@tradewind/host/calls.ts';

/** Gives each service a port behind the balancer, as separate services have. Anybody can reach a port, so callers are signed. */
export function createSocketCalls(cleanup: AsyncDisposableStack): ServiceCalls {
  const secret = randomBytes(32).toString('base64url');
  const endpoints = new Map<string, { origin: string }[]>();
  return {
    openClient(runtime) {
      const client = openServicesClient({ endpointsOf: (service) => endpoints.get(service), ...runtime });
      cleanup.defer(() => client.close());
      return signCallers(client, secret);
    },
    expose(service, handler, runtime) {
      const options = { port: 0, clock: runtime.clock, lightSignals: true, bodies: bodyRulesOf(service.routes) };
      let server: ListeningServer | undefined;
      return {
        name: service.name,
        async start() {
          await service.start();
          server = await listen(verifyCallers(handler, { secret }, runtime), options);
          endpoints.set(service.name, [{ origin: server.url }]);
        },
        async stop() {
          service.interruptWaits?.();
          await server?.stop();
          await service.stop();
        },
      };
    },
  };
}
