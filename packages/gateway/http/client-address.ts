import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import ipaddr from 'ipaddr.js';
import proxyaddr from 'proxy-addr';

type ClientAddress = (request: Pick<RawRequest, 'headers' | 'remote'>) => string;

/** Creates the function that says whether an address is that of a trusted proxy. */
export function createProxyCheck(proxies: string[]): (address: string) => boolean {
  const isTrusted = proxyaddr.compile(proxies);
  return (address) => isTrusted(address, 0);
}

/**
 * Finds a client's address: that of its connection, or the one that trusted proxies name in a header. What the client
 * itself writes there is ignored.
 * @param proxies addresses, ranges such as `10.0.0.0/8`, or `loopback`, `linklocal`, `uniquelocal`
 * @param header in lower case. Only one header is read, since a proxy passes the others on as the client wrote them.
 * @throws TypeError for anything else in `proxies`
 */
export function createClientAddress(proxies: string[], header = 'x-forwarded-for'): ClientAddress {
  const isTrusted = createProxyCheck(proxies);
  return ({ headers, remote = '' }) => {
    const named = headers[header];
    if (remote === '' || named === undefined || !isTrusted(remote)) return remote;
    const hops = named.split(',').filter((hop) => hop.trim() !== '');
    let client = remote;
    // Counting from the nearest hop, the first one that is not a trusted proxy is the client.
    for (const hop of hops.reverse()) {
      client = addressOf(header === 'forwarded' ? forwardedFor(hop) : hop);
      if (!isTrusted(client)) break;
    }
    return client;
  };
}

/** Returns the parameter `for` of one element of `Forwarded` (RFC 7239). */
function forwardedFor(element: string): string {
  return /(?:^|;)\s*for=([^;]*)/i.exec(element)?.[1] ?? 'unknown';
}

/** Normalises an address: without quotes, brackets, port and zone, and with IPv6 in its shortest form. */
function addressOf(hop: string): string {
  const node = hop.trim().replace(/^"(.*)"$/, '$1');
  const host = (/^\[([^\]]*)\]/.exec(node)?.[1] ?? node).replace(/%.*/, '');
  // Without brackets, a final `:NUMBER` is taken for a port only if the whole text is no valid IPv6 address.
  const address = ipaddr.IPv6.isValid(host) ? host : host.replace(/:[\w.-]*$/, '');
  return ipaddr.IPv6.isValid(address) ? ipaddr.process(address).toString() : address;
}

/** Returns the network that identifies one client: an IPv4 address, or the first 64 bits of an IPv6 address. */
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
