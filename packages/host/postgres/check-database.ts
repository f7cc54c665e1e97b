import type { PostgresClient, PostgresClientOptions } from '@tradewind/chassis/postgres/client.ts';
import { databaseOf, splitHosts } from '@tradewind/chassis/postgres/hosts.ts';
import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import { UnsafeConnection } from '@tradewind/chassis/postgres/tls.ts';
import { startupErrors } from '../errors.ts';

const TIMEOUT_MS = 5_000;

/** SQLSTATE prefixes that no retry changes: wrong credentials, an unknown database, no right to connect. */
const PERMANENT_SQLSTATES = ['28', '3D', '42501'];
/** The driver's codes for a certificate that is not trusted, or a certificate file that cannot be read. */
const TLS_ERRORS = /CERT|SIGNED|VERIFY|^ERR_TLS|ENOENT|EACCES/;
/** What to change if a refusal that may pass by itself does not, by SQLSTATE. */
const CURES: Record<string, string> = {
  '53300':
    "no connection is left: raise the server's max_connections (in the chart, postgres.maxConnections), or run fewer processes",
};

/**
 * Checks that a connection to this database URL succeeds.
 * @throws CodedError `server-refused` · `server-unreachable` (canRetry)
 */
export async function checkDatabase(url: string): Promise<void> {
  await (await connectChecked({ url, queryTimeoutMs: TIMEOUT_MS })).end();
}

/**
 * Opens a connection, and tells a server that refuses it from one that does not answer.
 * @throws CodedError `server-refused` · `server-unreachable` (canRetry)
 */
export async function connectChecked(options: PostgresClientOptions): Promise<PostgresClient> {
  const { url } = options;
  const target = describeDatabase(url);
  try {
    const client = new StandardClient(options);
    await client.connect();
    return client;
  } catch (cause) {
    const { code = '', message } = cause as { code?: string; message: string };
    const permanent = cause instanceof UnsafeConnection || isPermanent(code);
    const advice = adviseOnTls(code, message);
    const cure = advice ?? CURES[code];
    throw startupErrors.error(
      permanent || advice ? 'server-refused' : 'server-unreachable',
      `PostgreSQL, ${target}: ${message || code || 'no connection'}${cure ? `; ${cure}` : ''}`,
      { cause },
    );
  }
}

function isPermanent(code: string): boolean {
  return TLS_ERRORS.test(code) || PERMANENT_SQLSTATES.some((prefix) => code.startsWith(prefix));
}

/** Says what to change in the URL, if TLS is why a connection failed. */
function adviseOnTls(code: string, message: string): string | undefined {
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return 'use a host name that the certificate lists, or check only its authority: sslmode=verify-ca&uselibpqcompat=true&sslrootcert=FILE';
  if (['ENOENT', 'EACCES', 'EISDIR'].includes(code) && !message.startsWith('connect '))
    return 'sslrootcert, sslcert, sslkey and sslcrl, or their variables such as PGSSLROOTCERT, must name files that this process can read';
  if (code === 'CERT_REVOKED') return "the list in sslcrl revokes the server's certificate";
  if (TLS_ERRORS.test(code) && !['ENOENT', 'EACCES'].includes(code))
    return "add sslrootcert=FILE to the URL, with the certificate of your provider's authority in that file";
  if (message === 'The server does not support SSL connections')
    return 'if you trust the network, put sslmode=disable into the URL, without sslrootcert';
  const wantsTls = /no encryption|SSL (is )?required|connection is insecure/i.test(message);
  return wantsTls ? 'the server wants TLS: add sslmode=verify-full&sslrootcert=FILE to the URL' : undefined;
}

/** Describes a database URL for messages, without its password. */
function describeDatabase(url: string): string {
  const urls = splitHosts(url);
  const hosts = urls.map((each) => new URL(each).host).join(',');
  return `database ${databaseOf(url)} at ${hosts} as ${new URL(urls[0]).username}`;
}
