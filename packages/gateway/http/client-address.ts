import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import ipaddr from 'ipaddr.js';
import proxyaddr from 'proxy-addr';

type ClientAddress = (request: Pick<RawRequest, 'headers' | 'remote'>) => string;

/**
 * Finds a client's address: that of its connection, or the one that trusted proxies name in `X-Forwarded-For`. What the
 * client itself writes there is ignored.
 * @param proxies addresses, ranges such as `10.0.0.0/8`, or `loopback`, `linklocal`, `uniquelocal`
 * @throws TypeError for anything else
 */
export function createClientAddress(proxies: string[]): ClientAddress {
  const isTrusted = proxyaddr.compile(proxies);
  return ({ headers, remote = '' }) => {
    const { 'x-forwarded-for': forwardedFor } = headers;
    if (remote === '' || forwardedFor === undefined) return remote;
    const forwarded = forwardedFor.split(',').map((hop) => hop.trim());
    // From the nearest hop on, the first one that is no trusted proxy is the client.
    const hops = [remote, ...forwarded.filter((hop) => hop !== '').reverse()];
    const client = hops.findIndex((hop, at) => !isTrusted(hop, at));
    return (client < 0 ? hops.at(-1) : hops[client]) ?? remote;
  };
}

/** What one client has to itself: an IPv4 address, or the first 64 bits of one of IPv6. */
export function clientNetwork(address: string): string {
  if (!address.includes(':') || !ipaddr.isValid(address)) return address;
  const parsed = ipaddr.process(address);
  return parsed instanceof ipaddr.IPv6
    ? `${new ipaddr.IPv6([...parsed.parts.slice(0, 4), 0, 0, 0, 0])}/64`
    : `${parsed}`;
}

/** Whether `createClientAddress` accepts the list. */
export function isProxyList(proxies: string[]): boolean {
  try {
    proxyaddr.compile(proxies);
    return true;
  } catch {
    return false;
  }
}
