import type { HttpRequest } from '@tradewind/chassis/http/client.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { RawResponse } from '@tradewind/chassis/http/raw.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { createServicesClient, type ServicesClientOptions } from '../services-client.ts';

export const answer = (status: number): RawResponse => ({ status, headers: {}, body: '' });

/** Services with replicas `NAME-0`, …, each of which answers requests as `serve` says, and is ready. */
export function open(
  replicas: number,
  serve: (origin: string, clock: VirtualClock) => Promise<RawResponse>,
  more: Partial<ServicesClientOptions> = {},
) {
  const clock = new VirtualClock();
  const arrived: string[] = [];
  const handlers = (origin: string) => async (request: { path: string }) => {
    if (request.path === '/health/ready') return answer(200);
    arrived.push(origin);
    return serve(origin, clock);
  };
  const known = new Map<string, { origin: string }[]>();
  const endpointsOf = (service: string) => {
    const endpoints =
      known.get(service) ?? Array.from({ length: replicas }, (_, at) => ({ origin: `${service}-${at}` }));
    known.set(service, endpoints);
    return endpoints;
  };
  const http = createInProcessHttpClient(handlers, clock);
  const client = createServicesClient({
    http,
    probes: http,
    endpointsOf,
    clock,
    random: seededRandom(1),
    logger: systemLogger({ level: 'silent' }),
    ...more,
  });
  const ask = (request: Partial<HttpRequest> = {}) =>
    client
      .send({ service: 'shop', method: 'GET', path: '/', headers: {}, deadline: clock.now() + 10_000, ...request })
      .then(
        ({ status }) => status,
        (error: { code: string }) => error.code,
      );
  return { clock, client, arrived, ask };
}
