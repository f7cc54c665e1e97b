import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';

/**
 * Asks the system's resolver for the addresses of a name.
 * @returns none if the name servers say so: by NXDOMAIN, as for a headless Service without ready pods, or by an empty answer.
 * @throws the resolver's error if a name server fails or does not answer.
 */
export async function findAddresses(host: string): Promise<LookupAddress[]> {
  const found = await ask(host, 0);
  if (found.length > 0) return found;
  // getaddrinfo also reports "not found" if one of its queries failed and another found nothing. Querying one name at a
  // time reveals the failure.
  for (const name of await toFullNames(host))
    for (const family of [4, 6]) {
      const addresses = await ask(name, family);
      if (addresses.length > 0) return addresses;
    }
  return [];
}

/**
 * Resolves a host name.
 * @param family 0 for both IPv4 and IPv6
 */
function ask(host: string, family: number): Promise<LookupAddress[]> {
  return lookup(host, { all: true, family }).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOTFOUND') return [];
    throw error;
  });
}

/** Lists the name in each search domain of the resolver, and by itself. */
async function toFullNames(host: string): Promise<string[]> {
  if (host.endsWith('.')) return [host];
  const settings = await readFile('/etc/resolv.conf', 'utf8').catch(() => '');
  const last = [...settings.matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1)?.[1] ?? '';
  const domains = last.split(/\s+/).map((domain) => domain.replace(/\.$/, ''));
  return [...domains.filter((domain) => domain !== '').map((domain) => `${host}.${domain}.`), `${host}.`];
}
