import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { authenticate } from './authenticate.ts';

export type ServiceReadiness = 'ready' | 'unready' | 'unreachable';

const CHECK_TIMEOUT_MS = 1_000;
const CACHE_TTL_MS = 1_000;

export interface Readiness {
  services: Record<string, ServiceReadiness>;
  /** The error codes with which unready services refuse work. It is absent if none has told any. */
  refusals?: Record<string, string[]>;
}

/** Checks the readiness of each service, at most once a second. */
export function createReadinessCheck(services: string[], http: HttpClient, clock: Clock): () => Promise<Readiness> {
  let last: { states: Promise<Readiness>; until: number } | undefined;
  const askAll = async (): Promise<Readiness> => {
    const answers = await Promise.all(
      services.map((service) => checkReadiness(http, service, clock.now() + CHECK_TIMEOUT_MS)),
    );
    const refusing = answers.filter(({ codes }) => codes.length > 0);
    return {
      services: Object.fromEntries(answers.map(({ service, state }) => [service, state])),
      ...(refusing.length > 0 && {
        refusals: Object.fromEntries(refusing.map(({ service, codes }) => [service, codes])),
      }),
    };
  };
  return () => {
    if (!last || clock.elapsed() >= last.until) last = { states: askAll(), until: clock.elapsed() + CACHE_TTL_MS };
    return last.states;
  };
}

/**
 * Leaves out why services refuse work, unless the caller is an operator of all tenants. The gateway's readiness is public, and a
 * code such as `store-behind-log` says that data was lost. A bad token does not fail the probe.
 */
export async function limitToCaller(
  { services, refusals }: Readiness,
  authorization: string | undefined,
  tokens: TokenVerifier,
): Promise<Readiness> {
  if (!refusals) return { services };
  const caller = await authenticate(authorization, tokens).catch(() => undefined);
  return caller?.role === 'operator' && caller.tenant === undefined ? { services, refusals } : { services };
}

async function checkReadiness(
  http: HttpClient,
  service: string,
  deadline: number,
): Promise<{ service: string; state: ServiceReadiness; codes: string[] }> {
  try {
    const { status, body } = await http.send({ service, method: 'GET', path: '/health/ready', headers: {}, deadline });
    return status === 200
      ? { service, state: 'ready', codes: [] }
      : { service, state: 'unready', codes: readCodes(body) };
  } catch {
    return { service, state: 'unreachable', codes: [] };
  }
}

/** Takes only the code from each reason, since an incident names each code once for all services. */
function readCodes(body: unknown): string[] {
  try {
    const { reasons } = JSON.parse(String(body)) as { reasons: string[] };
    return reasons.flatMap((reason) => /^[a-z-]+(?=:|$)/.exec(reason) ?? []);
  } catch {
    return [];
  }
}
