import type { Address } from '@tradewind/balancer/discovery/address.ts';
import { Discovery } from '@tradewind/balancer/discovery/discovery.ts';
import { createResolver } from '@tradewind/balancer/system/resolver.ts';
import type { ServicesClient } from '@tradewind/balancer/services-client.ts';
import { openServicesClient } from '@tradewind/balancer/undici/services-client.ts';
import { signCallers } from '@tradewind/chassis/http/caller-proof.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { peerVariable, type PeersConfig, type ProcessConfig } from './config.ts';
import type { ServiceResources } from './resources.ts';

/**
 * How long the start waits for other services' addresses. Until there are any, requests fail as if the service were
 * down.
 */
const FIND_WITHIN_MS = 2_000;

/** The largest share of a gateway's concurrent requests that one service may take. */
const MAX_SHARE = 0.9;

/** How many requests the process itself handles at a time, if that is limited. */
interface Capacity {
  IN_FLIGHT?: number;
}

interface Replicas {
  /** See `Discovery.replicas`. */
  replicasOf(service: string): string[];
}

/** Finds the addresses of a service that the settings do not name. */
type Locate = (service: string) => Address[] | undefined;

/**
 * Opens the HTTP client for the other services that the settings name. With `CALLERS_SECRET`, requests prove that they
 * come from a service.
 */
export async function openPeers(
  config: Pick<ProcessConfig, 'CALLERS_SECRET'> & PeersConfig & Capacity,
  resources: ServiceResources,
  locate?: Locate,
): Promise<HttpClient & Replicas> {
  const http = await resources.open('HTTP', () => openClient(config, resources.runtime, locate));
  return config.CALLERS_SECRET === undefined ? http : { ...http, ...signCallers(http, config.CALLERS_SECRET) };
}

async function openClient(
  config: PeersConfig & Capacity,
  runtime: ServiceRuntime,
  locate?: Locate,
): Promise<ServicesClient & Replicas> {
  const resolve = createResolver();
  const peers = new Map(
    Object.entries<unknown>({ ...config })
      .filter((setting): setting is [string, Address[]] => isAddresses(setting[1]))
      .map(([variable, addresses]) => [variable, new Discovery(addresses, { resolve, ...runtime })]),
  );
  const started = Promise.all([...peers.values()].map((peer) => peer.started));
  await Promise.race([started, runtime.clock.sleep(FIND_WITHIN_MS)]);
  const discover = (service: string) => {
    const addresses = locate?.(service);
    const peer = addresses && new Discovery(addresses, { resolve, ...runtime });
    if (peer) peers.set(peerVariable(service), peer);
    return peer;
  };
  const byService = new Map<string, Discovery>();
  const find = (service: string) => {
    const peer = peers.get(peerVariable(service)) ?? discover(service);
    if (peer) byService.set(service, peer);
    return peer;
  };
  const discoveryOf = (service: string) => byService.get(service) ?? find(service);
  const endpointsOf = (service: string) => discoveryOf(service)?.endpoints;
  const { BALANCING: strategy, SERVICE_IN_FLIGHT = MAX_SHARE * (config.IN_FLIGHT ?? Infinity) } = config;
  const maxInFlight = typeof SERVICE_IN_FLIGHT === 'number' ? Math.ceil(SERVICE_IN_FLIGHT) : SERVICE_IN_FLIGHT;
  const client = openServicesClient({ endpointsOf, strategy, maxInFlight, ...runtime });
  return {
    ...client,
    replicasOf: (service) => discoveryOf(service)?.replicas ?? [],
    send(request) {
      const catchingUp = discoveryOf(request.service)?.noteCall();
      return catchingUp ? catchingUp.then(() => client.send(request)) : client.send(request);
    },
    async close() {
      for (const peer of peers.values()) peer.close();
      await client.close();
    },
  };
}

function isAddresses(setting: unknown): setting is Address[] {
  return Array.isArray(setting) && setting.some((each) => typeof each === 'object');
}
