import 'reflect-metadata';
import type { webcrypto } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { writeFileAtomically } from '../../os/atomic-write.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const DAY_MS = 86_400_000;
const AUTHORITY_DAYS = 3_650;
const SERVER_DAYS = 825;
/** A certificate that expires within this many days is replaced. */
const RENEW_DAYS = 30;

/** A key pair and its certificate, as PEM. */
export interface CertificateAndKey {
  certificate: string;
  key: string;
}

interface CertificateFolder {
  folder: string;
  now: number;
}

/** Opens the certificate authority in the folder's `ca.pem`, and creates it if it is missing or about to expire. */
export async function openAuthority(place: CertificateFolder): Promise<CertificateAndKey> {
  return (await readValid(place, 'ca', () => true)) ?? writeCertificate(place, 'ca', await createAuthority(place.now));
}

/** Opens a server's certificate for its host names, and replaces it if it is missing, expiring or no longer matches. */
export async function openServerCertificate(
  place: CertificateFolder,
  name: string,
  { authority, hosts }: { authority: CertificateAndKey; hosts: string[] },
): Promise<CertificateAndKey> {
  const issuer = new X509Certificate(authority.certificate);
  const fits = async (certificate: X509Certificate) =>
    (await certificate.verify({ publicKey: issuer.publicKey, date: new Date(place.now) })) &&
    hosts.every((host) => namesOf(certificate).includes(host));
  return (
    (await readValid(place, name, fits)) ??
    writeCertificate(place, name, await createServerCertificate(place.now, hosts, authority))
  );
}

async function createAuthority(now: number): Promise<CertificateAndKey> {
  const keys = await newKeys();
  const certificate = await X509CertificateGenerator.createSelfSigned({
    serialNumber: serial(),
    name: `CN=Tradewind local authority`,
    keys,
    signingAlgorithm: ALGORITHM,
    ...validityPeriod(now, AUTHORITY_DAYS),
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
    ],
  });
  return encodePem(certificate, keys.privateKey);
}

async function createServerCertificate(
  now: number,
  hosts: string[],
  authority: CertificateAndKey,
): Promise<CertificateAndKey> {
  const keys = await newKeys();
  const certificate = await X509CertificateGenerator.create({
    serialNumber: serial(),
    subject: `CN=${hosts[0]}`,
    issuer: new X509Certificate(authority.certificate).subject,
    publicKey: keys.publicKey,
    signingKey: await readKey(authority.key),
    signingAlgorithm: ALGORITHM,
    ...validityPeriod(now, SERVER_DAYS),
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      // The certificate also allows client authentication, since servers connect to themselves.
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
      new SubjectAlternativeNameExtension(hosts.map((value) => ({ type: isAddress(value) ? 'ip' : 'dns', value }))),
    ],
  });
  return encodePem(certificate, keys.privateKey);
}

function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

function readKey(pem: string): Promise<webcrypto.CryptoKey> {
  return crypto.subtle.importKey('pkcs8', PemConverter.decodeFirst(pem), ALGORITHM, false, ['sign']);
}

async function encodePem(certificate: X509Certificate, key: webcrypto.CryptoKey): Promise<CertificateAndKey> {
  return {
    certificate: `${certificate.toString('pem')}\n`,
    key: `${PemConverter.encode(await crypto.subtle.exportKey('pkcs8', key), 'PRIVATE KEY')}\n`,
  };
}

function validityPeriod(now: number, days: number): { notBefore: Date; notAfter: Date } {
  return { notBefore: new Date(now - DAY_MS), notAfter: new Date(now + days * DAY_MS) };
}

/** Generates a random, positive serial number for a certificate. */
function serial(): string {
  return `01${Buffer.from(crypto.getRandomValues(new Uint8Array(15))).toString('hex')}`;
}

function isAddress(host: string): boolean {
  return /^[\d.]+$|:/.test(host);
}

function namesOf(certificate: X509Certificate): string[] {
  return certificate.getExtension(SubjectAlternativeNameExtension)?.names.items.map(({ value }) => value) ?? [];
}

/**
 * Returns the certificate and key in the folder, if both exist, the certificate is not due for renewal, and `fits`
 * accepts it.
 */
async function readValid(
  { folder, now }: CertificateFolder,
  name: string,
  fits: (certificate: X509Certificate) => boolean | Promise<boolean>,
): Promise<CertificateAndKey | undefined> {
  const [certificateFile, keyFile] = certificateFiles(folder, name);
  if (!existsSync(certificateFile) || !existsSync(keyFile)) return undefined;
  const identity = { certificate: readFileSync(certificateFile, 'utf8'), key: readFileSync(keyFile, 'utf8') };
  const certificate = new X509Certificate(identity.certificate);
  const lasts = certificate.notAfter.getTime() > now + RENEW_DAYS * DAY_MS;
  return lasts && (await fits(certificate)) ? identity : undefined;
}

/**
 * Writes a certificate and its key. The files are readable by all, since containers run as other users; only the
 * folder's permissions protect them.
 */
function writeCertificate({ folder }: CertificateFolder, name: string, identity: CertificateAndKey): CertificateAndKey {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const [certificateFile, keyFile] = certificateFiles(folder, name);
  // The old certificate is removed first, so that an interruption never leaves it beside a different key.
  rmSync(certificateFile, { force: true });
  writeFileAtomically(keyFile, identity.key, name === 'ca' ? 0o600 : 0o644);
  writeFileAtomically(certificateFile, identity.certificate, 0o644);
  return identity;
}

function certificateFiles(folder: string, name: string): [certificate: string, key: string] {
  return [path.join(folder, `${name}.pem`), path.join(folder, `${name}-key.pem`)];
}
