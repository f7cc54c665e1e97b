import { createHmac, createPrivateKey, randomUUID } from 'node:crypto';
import { chmod, link, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { tenantField } from '@tradewind/messages/tenant.ts';
import {
  calculateJwkThumbprint,
  exportJWK,
  generateKeyPair,
  importJWK,
  SignJWT,
  type JSONWebKeySet,
  type JWK,
} from 'jose';
import { ALL_TENANTS_CLAIM, LISTENER_ROLE } from '../auth/claims.ts';
import { tokenErrors, type TokenClaims } from '../auth/token-verifier.ts';
import type { Clock } from '../clock.ts';

/** Issuer and audience of the tokens. */
export interface IssuerIdentity {
  issuer: string;
  audience: string;
  clock: Clock;
}

export interface LocalIssuerOptions extends IssuerIdentity {
  /** The folder that holds the key pair. Only its owner can read it. */
  folder: string;
  /**
   * Lets the issuer sign with a key that derives from the folder's key and this secret, so that its tokens end when the secret
   * changes. The folder's own keys are published too.
   */
  boundTo?: string | undefined;
}

/** Whom a token is for. `actor` names the person when several people share one operator account. */
export type TokenSubject = { tenant?: string | undefined } & (
  | { customer: string; /** The roles in the place of `customer`. */ roles?: string[] | undefined }
  | { operator: string; actor?: string | undefined }
  | { listener: string }
);

/** Issues tokens for local use; in production an identity provider does. */
export interface LocalIssuer {
  /** Public keys that verify the tokens. */
  jwks: JSONWebKeySet;
  /**
   * Issues a signed token.
   * @param ttlMs how long the token is valid; default one hour.
   */
  issue(subject: TokenSubject, ttlMs?: number): Promise<string>;
}

const ALGORITHM = 'EdDSA';

/** The bytes that come before the seed of an Ed25519 key in PKCS #8 (RFC 8410). */
const PKCS8_OF_ED25519 = Buffer.from('302e020100300506032b657004220420', 'hex');

const PEM_BLOCK = /-----BEGIN [^]*?-----END [^-]*-----/g;

/**
 * Opens the issuer whose key pair is in `folder`, and creates the key pair if there is none. Several processes may
 * start at once. Tokens of the key in `issuer-key.previous.json` stay valid.
 * @throws CodedError `issuer-key-unreadable`
 */
export async function openLocalIssuer({ folder, boundTo, ...identity }: LocalIssuerOptions): Promise<LocalIssuer> {
  const file = join(folder, 'issuer-key.json');
  const previous = await readKey(join(folder, 'issuer-key.previous.json'));
  const own = (await readKey(file)) ?? (await createKey(folder, file));
  const others = previous ? [previous] : [];
  if (boundTo === undefined) return createIssuer(own, others, identity);
  return createIssuer(deriveKey(own, boundTo), [own, ...others], identity);
}

function deriveKey({ d = '' }: JWK, secret: string): JWK {
  const seed = createHmac('sha256', Buffer.from(d, 'base64url')).update(`bound to ${secret}`).digest();
  const key = createPrivateKey({ key: Buffer.concat([PKCS8_OF_ED25519, seed]), format: 'der', type: 'pkcs8' });
  return key.export({ format: 'jwk' }) as JWK;
}

/**
 * Creates an issuer from a private key that is stored elsewhere.
 * @param pem Ed25519 keys in PKCS #8, one after the other. The first signs; during a rotation, the others are published too.
 * @throws CodedError `issuer-key-unreadable`
 */
export async function createIssuerFromPem(pem: string, identity: IssuerIdentity): Promise<LocalIssuer> {
  const [first = pem, ...others] = pem.match(PEM_BLOCK)?.filter((block) => block.includes('PRIVATE KEY')) ?? [];
  return createIssuer(parsePemKey(first), others.map(parsePemKey), identity);
}

function parsePemKey(pem: string): JWK {
  try {
    return requireEd25519(createPrivateKey(pem).export({ format: 'jwk' }) as JWK);
  } catch (cause) {
    throw tokenErrors.error('issuer-key-unreadable', 'the key is not an Ed25519 private key in PEM', { cause });
  }
}

async function createIssuer(
  signing: JWK,
  others: JWK[],
  { issuer, audience, clock }: IssuerIdentity,
): Promise<LocalIssuer> {
  const kid = await calculateJwkThumbprint(signing);
  const key = await importJWK(signing, ALGORITHM);
  // A verifier refuses a token if two keys have its `kid`.
  const published = await Promise.all([signing, ...others].map(toPublicKey));
  return {
    jwks: { keys: [...new Map(published.map((each) => [each.kid, each])).values()] },
    issue(subject, ttlMs = 3_600_000) {
      const now = Math.floor(clock.now() / 1000);
      return new SignJWT({ ...claimsOf(subject), ...reachOf(subject) })
        .setProtectedHeader({ alg: ALGORITHM, kid })
        .setIssuer(issuer)
        .setAudience(audience)
        .setIssuedAt(now)
        .setExpirationTime(now + Math.floor(ttlMs / 1000))
        .sign(key);
    },
  };
}

async function toPublicKey({ kty, crv, x }: JWK): Promise<JWK> {
  const publicKey = { kty, crv, x } as JWK;
  return { ...publicKey, kid: await calculateJwkThumbprint(publicKey), alg: ALGORITHM, use: 'sig' };
}

function claimsOf(subject: TokenSubject): TokenClaims {
  if ('customer' in subject) return { sub: subject.customer, role: subject.roles ?? 'customer' };
  if ('listener' in subject) return { sub: subject.listener, role: LISTENER_ROLE };
  return { sub: subject.operator, role: 'operator', ...(subject.actor && { act: { sub: subject.actor } }) };
}

function reachOf(subject: TokenSubject): object {
  return subject.tenant !== undefined || 'customer' in subject
    ? tenantField(subject.tenant)
    : { [ALL_TENANTS_CLAIM]: true };
}

function requireEd25519(key: JWK): JWK {
  if (key.kty !== 'OKP' || key.crv !== 'Ed25519' || !key.d) throw new Error('it has no Ed25519 key pair');
  return key;
}

async function readKey(file: string): Promise<JWK | undefined> {
  const text = await readFile(file, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw tokenErrors.error('issuer-key-unreadable', `${file}: ${error.message}`, { cause: error });
  });
  if (text === undefined) return undefined;
  await chmod(file, 0o600);
  try {
    return requireEd25519(JSON.parse(text) as JWK);
  } catch (cause) {
    throw tokenErrors.error('issuer-key-unreadable', `${file}: delete it to have a new one created`, { cause });
  }
}

/** Writes the key to a temporary file and links it in place: the first process wins, and none reads half a file. */
async function createKey(folder: string, file: string): Promise<JWK> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const { privateKey } = await generateKeyPair(ALGORITHM, { extractable: true });
  const draft = `${file}.${randomUUID()}`;
  await writeFile(draft, JSON.stringify(await exportJWK(privateKey)), { mode: 0o600, flag: 'wx' });
  await link(draft, file).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
  });
  await rm(draft);
  const key = await readKey(file);
  if (!key) throw tokenErrors.error('issuer-key-unreadable', `${file} has disappeared`);
  return key;
}
