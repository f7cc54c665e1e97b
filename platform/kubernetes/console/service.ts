import { isIP } from 'node:net';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { readCalledServices } from '@tradewind/console/called-services.ts';
import type { ConsoleSources } from '@tradewind/console/mount.ts';
import type { CalledService, ReplicaView } from '@tradewind/console/status.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { RunnableService } from '@tradewind/host/run.ts';
import type { ConnectionInfo } from '@tradewind/run/running-system/connection-info.ts';
import { consoleSourcesOf } from '@tradewind/run/running-system/console-sources.ts';
import { recordVerdicts } from '@tradewind/run/running-system/ledger-metrics.ts';
import { connectServers } from '@tradewind/run/running-system/servers.ts';
import type { TraceIntake } from './trace-intake.ts';

/** The path at which the issuer's public keys are served. */
export const JWKS_PATH = '/.well-known/jwks.json';
/** The cache lifetime of the public keys, which limits how long a replaced key is still trusted. */
const JWKS_MAX_AGE_S = 60;

export interface ConsoleParts extends Pick<ServiceRuntime, 'metrics'> {
  system: System;
  reach: ConnectionInfo;
  issuer: LocalIssuer;
  /** The gateway's origin. */ gateway: string;
  /** The receiver to which a collector sends traces. */
  traces?: TraceIntake;
}

/**
 * Creates the service that serves the console and the issuer's public keys in a cluster. The keys are served even while
 * the servers are down, since connections to those open only when the page is used.
 */
export function consoleService({
  system,
  reach,
  issuer,
  gateway,
  traces,
  metrics,
}: ConsoleParts): RunnableService & { sources: ConsoleSources } {
  const token = (actor?: string) => issuer.issue({ operator: 'console', actor });
  const servers = connectServers(system, reach, 'ledger');
  const checkLedger = recordVerdicts(servers.checkLedger, metrics);
  const keys = {
    status: 200,
    headers: { 'content-type': 'application/json', 'cache-control': `max-age=${JWKS_MAX_AGE_S}` },
    body: JSON.stringify(issuer.jwks),
  };
  const handler: Handler = ({ method, path }) =>
    Promise.resolve(method === 'GET' && path === JWKS_PATH ? keys : { status: 404, headers: {}, body: '' });
  return {
    name: 'console',
    routes: [],
    problems: {},
    handler,
    sources: {
      ...consoleSourcesOf({ ...servers, checkLedger }, async () => ({ origin: gateway, token: await token() })),
      replicas: async () => ({ ...(await fetchCalledServices(gateway, await token())), gateways: [] }),
      token,
      ...(traces && { traces }),
    },
    start: async () => traces?.start(),
    async stop() {
      await Promise.all([servers[Symbol.asyncDispose](), traces?.stop()]);
    },
    unreadyReasons: () => Promise.resolve([]),
  };
}

/**
 * Fetches one gateway's view of the pods that it calls. The result is empty if the gateway does not
 * answer.
 */
async function fetchCalledServices(
  gateway: string,
  token: string,
): Promise<Pick<ReplicaView, 'services' | 'countedBy'>> {
  const answer = await fetch(`${gateway}/calls`, {
    headers: { authorization: `Bearer ${token}` },
    signal: AbortSignal.timeout(1_000),
  }).catch(() => undefined);
  const metrics = answer?.ok ? await answer.text().catch(() => '') : '';
  const countedBy = answer?.headers.get('x-gateway-id');
  return {
    services: readCalledServices([{ caller: 'gateway', metrics }]).map(withoutStandby),
    ...(countedBy && { countedBy }),
  };
}

/**
 * Leaves the Kubernetes Service's DNS name out of the replicas if pod IPs are listed: it is only a fallback for them.
 */
function withoutStandby(called: CalledService): CalledService {
  const pods = called.replicas.filter(({ name }) => isIP(new URL(name).hostname.replace(/^\[|\]$/g, '')) > 0);
  return pods.length > 0 ? { ...called, replicas: pods } : called;
}
