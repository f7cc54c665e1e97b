import { readFileSync } from 'node:fs';
import { getCACertificates, type ConnectionOptions, type SecureVersion } from 'node:tls';
import { parameterOf } from './hosts.ts';
import { SYSTEM_AUTHORITIES, UnsafeConnection } from './tls.ts';

const VERSIONS: SecureVersion[] = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'];

/** The parameters of libpq that we cannot honour, with their values that demand nothing. */
const UNSUPPORTED: Record<string, { harmless: string[]; cure: string }> = {
  gssencmode: { harmless: ['disable', 'prefer'], cure: 'use sslmode=verify-full' },
  requirepeer: { harmless: [], cure: "remove it, and protect the socket by its folder's permissions" },
  requiressl: { harmless: ['0'], cure: 'use sslmode=verify-full' },
  sslcertmode: { harmless: ['allow'], cure: 'remove it; a certificate is sent if sslcert names one' },
  sslcrldir: { harmless: [], cure: 'join its lists in one file, and name that in sslcrl' },
};

/** @throws UnsafeConnection for a parameter that asks for a safeguard which the driver lacks */
export function refuseUnsupported(url: string): void {
  for (const [name, { harmless, cure }] of Object.entries(UNSUPPORTED)) {
    const value = parameterOf(url, name);
    if (value && !harmless.includes(value)) throw new UnsafeConnection(`${name}=${value} is not supported; ${cure}`);
  }
}

/**
 * Returns the options of TLS for those parameters of libpq that the driver ignores.
 * @throws UnsafeConnection, or the error of a file that cannot be read
 */
export function readTlsOptions(url: string): ConnectionOptions {
  const crl = parameterOf(url, 'sslcrl');
  const passphrase = parameterOf(url, 'sslpassword');
  const minVersion = readVersion(url, 'ssl_min_protocol_version');
  const maxVersion = readVersion(url, 'ssl_max_protocol_version');
  return {
    ...(parameterOf(url, 'sslrootcert') === SYSTEM_AUTHORITIES && { ca: listSystemAuthorities() }),
    ...(crl && { crl: readRevocationLists(crl) }),
    ...(passphrase && { passphrase }),
    ...(minVersion && { minVersion }),
    ...(maxVersion && { maxVersion }),
  };
}

/** Node.js has a list of its own, and reads that of the machine only on request. */
function listSystemAuthorities(): string[] {
  return [...new Set([...getCACertificates('default'), ...getCACertificates('system')])];
}

/** Node.js reads only the first list of a text, while a file has one for each authority of a chain. */
function readRevocationLists(file: string): string[] {
  const lists = readFileSync(file, 'utf8').match(/-----BEGIN X509 CRL-----.*?-----END X509 CRL-----/gs);
  if (!lists) throw new UnsafeConnection(`sslcrl=${file} has no revocation list in PEM`);
  return lists;
}

function readVersion(url: string, name: string): SecureVersion | undefined {
  const given = parameterOf(url, name);
  const version = VERSIONS.find((each) => each.toLowerCase() === given?.toLowerCase());
  if (given && !version) throw new UnsafeConnection(`${name} must be one of ${VERSIONS.join(', ')}`);
  return version;
}
