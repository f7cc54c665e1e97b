import { readFile } from 'node:fs/promises';
import type { Endpoint } from '../endpoint.ts';
import type { DiscoveryOptions } from '../discovery/discovery.ts';
import { parseEndpointList } from '../discovery/endpoint-list.ts';
import { findAddresses } from './find-addresses.ts';

/**
 * Creates the lookup that finds an address's endpoints in its file, or by the system's resolver, which knows search
 * domains and /etc/hosts. Names are resolved one at a time: a lookup blocks a thread until a dead name server times
 * out, and connections need threads too.
 */
export function createResolver(): DiscoveryOptions['resolve'] {
  let last: Promise<unknown> = Promise.resolve();
  return async (address) => {
    if (address.type === 'file') return parseEndpointList(await readFile(address.path, 'utf8'));
    const found = last.then(() => findAddresses(address.host));
    last = found.catch(() => undefined);
    return toEndpoints(await found, address.port);
  };
}

/**
 * Converts resolved addresses to sorted endpoints, since name servers vary their order. A replica with addresses of
 * both families is one endpoint, by its IPv4 address.
 */
export function toEndpoints(found: { address: string; family: number }[], port: string): Endpoint[] {
  const family = Math.min(...found.map((each) => each.family));
  const addresses = found.filter((each) => each.family === family).map(({ address }) => address);
  return [...new Set(addresses)]
    .sort()
    .map((address) => ({ origin: `http://${family === 6 ? `[${address}]` : address}:${port}` }));
}
