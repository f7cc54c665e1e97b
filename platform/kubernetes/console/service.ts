import { isIP } from 'node:net';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { readCalledServices } from '@tradewind/console/called-services.ts';
import type { ConsoleSources } from '@tradewind/console/mount.ts';
import type { CalledService, ReplicaView } from '@tradewind/console/status.ts';
import { outlineOf } from '@tradewind/core/systems/runtime/outline.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { RunnableService } from '@tradewind/host/run.ts';
import { openBrokers, type BrokerConnections } from '@tradewind/run/running-system/brokers.ts';
import type { ConnectionInfo } from '@tradewind/run/running-system/connection-info.ts';
import { toLedgerReport } from '@tradewind/run/running-system/ledger-check.ts';
import { recordVerdicts } from '@tradewind/run/running-system/ledger-metrics.ts';
import { openLedger } from '@tradewind/run/running-system/ledger.ts';
import {
  openStatusReader,
  type StatusReader,
  type StatusReaderOptions,
} from '@tradewind/run/running-system/status-reader.ts';
import { measureStorage } from '@tradewind/run/running-system/storage/measure.ts';
import { openLazily } from './open-lazily.ts';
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
  const ledger = openLazily(() => openLedger(system, reach));
  const checkLedger = recordVerdicts(async () => (await ledger.get()).check(), metrics);
  const observer = openLazily(() =>
    openObserver(system, reach, async () => ({ origin: gateway, token: await token() })),
  );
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
      system: outlineOf(system),
      brokers: async () => (await observer.get()).brokers,
      status: async () => (await observer.get()).status(),
      replicas: async () => ({ ...(await fetchCalledServices(gateway, await token())), gateways: [] }),
      ledger: async () => toLedgerReport(await checkLedger()),
      storage: () => measureStorage(system, reach.databases),
      token,
      ...(traces && { traces }),
    },
    start: async () => traces?.start(),
    async stop() {
      await Promise.all([ledger.close(), observer.close(), traces?.stop()]);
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

/** Opens the connections from which the console reads, as the ledger's read-only user. */
async function openObserver(
  system: System,
  reach: ConnectionInfo,
  gateway: StatusReaderOptions['gateway'],
): Promise<StatusReader & { brokers: BrokerConnections }> {
  const brokers = await openBrokers(reach, 'ledger');
  const observer = openStatusReader(system, { databases: reach.databases, brokers, gateway });
  return {
    brokers,
    status: () => observer.status(),
    async close() {
      await observer.close().finally(() => brokers.close());
    },
  };
}
