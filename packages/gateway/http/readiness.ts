import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';

export type ServiceReadiness = 'ready' | 'unready' | 'unreachable';

const CHECK_TIMEOUT_MS = 1_000;
const CACHE_TTL_MS = 1_000;

/** Checks the readiness of each service, at most once a second. */
export function createReadinessCheck(
  services: string[],
  http: HttpClient,
  clock: Clock,
): () => Promise<Record<string, ServiceReadiness>> {
  let last: { states: Promise<Record<string, ServiceReadiness>>; until: number } | undefined;
  const askAll = async (): Promise<Record<string, ServiceReadiness>> => {
    const states = await Promise.all(
      services.map((service) => checkReadiness(http, service, clock.now() + CHECK_TIMEOUT_MS)),
    );
    return Object.fromEntries(services.map((service, index) => [service, states[index] ?? 'unreachable']));
  };
  return () => {
    if (!last || clock.elapsed() >= last.until) last = { states: askAll(), until: clock.elapsed() + CACHE_TTL_MS };
    return last.states;
  };
}

async function checkReadiness(http: HttpClient, service: string, deadline: number): Promise<ServiceReadiness> {
  try {
    const { status } = await http.send({ service, method: 'GET', path: '/health/ready', headers: {}, deadline });
    return status === 200 ? 'ready' : 'unready';
  } catch {
    return 'unreachable';
  }
}
