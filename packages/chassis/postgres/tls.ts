import { isLoopbackHost } from '../http/loopback.ts';
import { parameterOf, splitHosts, withParameters } from './hosts.ts';

/** The modes that leave the choice to the server. On this machine, they demand nothing. */
const UNDEMANDING = ['allow', 'prefer'];

/** The parameters of a connection's safety beside `sslmode`, with the variables from which libpq takes them. */
const VARIABLES = {
  sslrootcert: 'PGSSLROOTCERT',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
  sslcertmode: 'PGSSLCERTMODE',
  sslcrl: 'PGSSLCRL',
  sslcrldir: 'PGSSLCRLDIR',
  ssl_min_protocol_version: 'PGSSLMINPROTOCOLVERSION',
  ssl_max_protocol_version: 'PGSSLMAXPROTOCOLVERSION',
  channel_binding: 'PGCHANNELBINDING',
  require_auth: 'PGREQUIREAUTH',
  gssencmode: 'PGGSSENCMODE',
};

/** The `sslrootcert` that stands for `system` in a completed URL. The driver would open a file of that name. */
export const SYSTEM_AUTHORITIES = '';

type Environment = Record<string, string | undefined>;

/** The error for a connection that cannot be as safe as its URL asks. No retry changes that. */
export class UnsafeConnection extends Error {
  override readonly name: string = 'UnsafeConnection';
}

/** The error for a URL whose connections would cross a network in clear, although nobody has said so. */
export class TlsUnchosen extends UnsafeConnection {
  override readonly name = 'TlsUnchosen';

  constructor() {
    super(
      'the URL does not say whether to use TLS; add sslmode=verify-full to it, or sslmode=disable for a network that you trust, or set PGSSLMODE',
    );
  }
}

/**
 * Returns the URL with its choice of TLS, in a form that any client of the driver reads alike. As in libpq, each parameter
 * that the URL lacks comes from its own variable. A URL that rules TLS out takes none, since they are meant for another server.
 * @returns undefined if the server is on another machine, and nothing has chosen
 */
export function withTlsChoice(url: string, env: Environment = process.env): string | undefined {
  const hosts = splitHosts(url).map((each) => parameterOf(each, 'host') ?? decodeURIComponent(new URL(each).hostname));
  // No connection by a Unix socket has TLS.
  if (hosts.every((host) => host.startsWith('/')) || isWithoutTls(url)) return url;
  const isLocal = hosts.every((host) => host === '' || isLoopbackHost(host));
  const mode = hasChoice(url) ? {} : chooseMode(env, isLocal);
  if (mode === undefined) return isLocal ? complete(url, {}, env, isAboutLogin) : undefined;
  return mode.sslmode === 'disable' ? complete(url, mode, env, isAboutLogin) : complete(url, mode, env, () => true);
}

function isWithoutTls(url: string): boolean {
  const sslmode = parameterOf(url, 'sslmode');
  return sslmode ? sslmode === 'disable' : parameterOf(url, 'ssl') === '0';
}

function hasChoice(url: string): boolean {
  return ['sslmode', 'ssl', 'sslrootcert'].some((name) => parameterOf(url, name));
}

/** @returns undefined if the variables demand nothing */
function chooseMode(env: Environment, isLocal: boolean): { sslmode?: string } | undefined {
  const { PGSSLMODE: sslmode, PGSSLROOTCERT: authority } = env;
  if (!sslmode) return authority === 'system' ? { sslmode: 'verify-full' } : undefined;
  return isLocal && UNDEMANDING.includes(sslmode) ? undefined : { sslmode };
}

/** These parameters hold without TLS too. A certificate's file would make the driver use TLS. */
function isAboutLogin(parameter: string): boolean {
  return !parameter.startsWith('ssl');
}

function complete(url: string, mode: { sslmode?: string }, env: Environment, applies: (name: string) => boolean) {
  const added: Record<string, string> = { ...mode };
  for (const [name, variable] of Object.entries(VARIABLES)) {
    const value = env[variable];
    if (value && applies(name) && parameterOf(url, name) === undefined) added[name] = value;
  }
  // Anybody can get a certificate from one of the system's authorities, so only the host's name proves something.
  if ((added['sslrootcert'] ?? parameterOf(url, 'sslrootcert')) === 'system')
    Object.assign(added, { sslmode: 'verify-full', sslrootcert: SYSTEM_AUTHORITIES });
  return Object.keys(added).length > 0 ? withParameters(url, added) : url;
}
