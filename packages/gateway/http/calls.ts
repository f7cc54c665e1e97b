import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { RawRequest, RawResponse } from '@tradewind/chassis/http/raw.ts';
import type { Registry } from 'prom-client';
import { authenticate } from './authenticate.ts';

/**
 * Serves the gateway's load balancer metrics to callers with the role `operator`, for a console that cannot reach the
 * admin port.
 * @param id identifies this gateway process, since each process has its own counts
 */
export async function describeCalls(
  { headers }: RawRequest,
  tokens: TokenVerifier,
  { metrics, id }: { metrics: Registry; id: string },
): Promise<RawResponse> {
  const { role, tenant } = await authenticate(headers['authorization'], tokens);
  if (role === 'anonymous') throw new Problem('token-missing', 'This needs a bearer token.');
  if (role !== 'operator' || tenant !== undefined) throw new Problem('forbidden', 'This is for operators.');
  const names = metrics.getMetricsAsArray().flatMap(({ name }) => (name.startsWith('balancer_') ? [name] : []));
  const texts = await Promise.all(names.map((name) => metrics.getSingleMetricAsString(name)));
  return {
    status: 200,
    headers: { 'content-type': metrics.contentType, 'cache-control': 'no-store', 'x-gateway-id': id },
    body: `${texts.join('\n')}\n`,
  };
}
