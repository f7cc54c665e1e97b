import { isLoopbackHost } from '../http/loopback.ts';
import { parameterOf, splitHosts, withParameters } from './hosts.ts';

/** The modes that leave the choice to the server. On this machine, they demand nothing. */
const UNDEMANDING = ['allow', 'prefer'];

/** The error for a URL whose connections would cross a network in clear, although nobody has said so. */
export class TlsUnchosen extends Error {
  override readonly name = 'TlsUnchosen';

  constructor() {
    super(
      'the URL does not say whether to use TLS; add sslmode=verify-full to it, or sslmode=disable for a network that you trust, or set PGSSLMODE',
    );
  }
}

/**
 * Returns the URL with its choice of TLS. A URL that makes none takes PGSSLMODE and PGSSLROOTCERT, as in psql.
 * @returns undefined if the server is on another machine, and nothing has chosen
 */
export function withTlsChoice(url: string, env = process.env): string | undefined {
  if (['sslmode', 'ssl', 'sslrootcert'].some((name) => parameterOf(url, name))) return url;
  const hosts = splitHosts(url).map((each) => parameterOf(each, 'host') ?? decodeURIComponent(new URL(each).hostname));
  // No connection by a Unix socket has TLS.
  if (hosts.every((host) => host.startsWith('/'))) return url;
  const isLocal = hosts.every((host) => host === '' || isLoopbackHost(host));
  const { PGSSLMODE: sslmode, PGSSLROOTCERT: authority } = env;
  if (!sslmode) return isLocal ? url : undefined;
  if (isLocal && UNDEMANDING.includes(sslmode)) return url;
  return withParameters(url, { sslmode, ...(sslmode !== 'disable' && toRootParameter(authority)) });
}

/** The value `system` asks for the authorities that Node.js trusts anyway. */
function toRootParameter(sslrootcert: string | undefined): Record<string, string> {
  return sslrootcert && sslrootcert !== 'system' ? { sslrootcert } : {};
}
