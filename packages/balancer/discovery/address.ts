import { fileURLToPath } from 'node:url';

/** A source of a service's endpoints. Endpoints of tier 1 are standbys. */
export type Address = { tier: number } & (
  | { type: 'origin'; origin: string }
  /** A DNS name, each of whose addresses is an endpoint. */
  | { type: 'dns'; host: string; port: string }
  /** A file that lists the endpoints, and is polled. */
  | { type: 'file'; path: string }
);

/** Marks an address that gets requests only while none of the others can take any. */
const STANDBY = 'standby+';

const FORMS = 'must be http://host:8080, dns+http://name:8080 or file:/path, separated by commas';
const NAME_NOT_VERIFIED =
  'dns+https:// is not supported, since a certificate is for the name and not for its addresses: use https://';

/**
 * Parses a list of service addresses.
 * @throws RangeError that says what is wrong without the value: it may be secret.
 */
export function parseAddresses(text: string): Address[] {
  return text.split(',').map((each) => parseAddress(each.trim()));
}

function parseAddress(text: string): Address {
  if (text.startsWith(STANDBY)) return { ...parseAddress(text.slice(STANDBY.length)), tier: 1 };
  if (text.startsWith('dns+https:')) throw new RangeError(NAME_NOT_VERIFIED);
  if (text.startsWith('file:')) return { type: 'file', path: parsePath(text), tier: 0 };
  if (!text.startsWith('dns+http:')) return { type: 'origin', origin: parseOrigin(text), tier: 0 };
  const { hostname, port } = new URL(parseOrigin(text.slice('dns+'.length)));
  return { type: 'dns', host: hostname.replace(/^\[|\]$/g, ''), port: port || '80', tier: 0 };
}

/**
 * Parses and normalises an HTTP origin.
 * @throws RangeError
 */
export function parseOrigin(text: string): string {
  const url = URL.parse(text);
  const isOrigin = url && /^https?:$/.test(url.protocol) && url.pathname === '/' && !url.search && !url.hash;
  if (!isOrigin) throw new RangeError(FORMS);
  return url.origin;
}

function parsePath(text: string): string {
  try {
    return fileURLToPath(text);
  } catch {
    throw new RangeError(FORMS);
  }
}
