import { createCipheriv, createDecipheriv, createHash, createSecretKey, hkdfSync, type KeyObject } from 'node:crypto';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { privacyErrors } from './errors.ts';

const CIPHER = 'aes-256-gcm';
export const SECRET_BYTES = 32;
export const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** Names one key of a person. */
export interface KeyName {
  subject: string;
  key: string;
}

/** An encrypted personal value. `$sealed` is the nonce, the ciphertext and the authentication tag, in base64url. */
export interface Sealed extends KeyName {
  $sealed: string;
}

/** An encrypted value that may hold data of several people. It can be decrypted only while all their keys exist. */
export interface SealedBox {
  $sealed: string;
  keys: KeyName[];
}

export function isSealed(value: unknown): value is Sealed {
  const { $sealed, key } = asRecord(value) as Partial<Sealed>;
  return typeof $sealed === 'string' && typeof key === 'string';
}

export function isSealedBox(value: unknown): value is SealedBox {
  const { $sealed, keys } = asRecord(value) as Partial<SealedBox>;
  return typeof $sealed === 'string' && Array.isArray(keys);
}

/**
 * Returns a key's public id, a hash of its secret. A person has several keys if two processes made one at the same
 * time.
 */
export function keyIdOf(secret: string): string {
  return createHash('sha256').update(secret).digest('base64url').slice(0, 8);
}

/** Derives the encryption key of a `SealedBox` from the secrets of all people whose data it holds. */
export function joinSecrets(secrets: string[]): string {
  const material = createHash('sha512').update(secrets.join(' ')).digest();
  return Buffer.from(hkdfSync('sha256', material, '', 'tradewind box', SECRET_BYTES)).toString('base64url');
}

/**
 * Encrypts a JSON value.
 * @param place names where the value belongs, such as person and field. It is authenticated data, so a ciphertext that
 *   is copied elsewhere cannot be decrypted.
 */
export function encrypt(value: unknown, secret: string, place: string[], nonce: Uint8Array): string {
  const cipher = createCipheriv(CIPHER, toKey(secret), nonce).setAAD(toBytes(place));
  return Buffer.concat([nonce, cipher.update(toBytes(value)), cipher.final(), cipher.getAuthTag()]).toString(
    'base64url',
  );
}

/** Reverses `encrypt`. @throws CodedError `sealed-value-invalid` */
export function decrypt(text: string, secret: string, place: string[]): unknown {
  const bytes = Buffer.from(text, 'base64url');
  try {
    const nonce = bytes.subarray(0, NONCE_BYTES);
    const cipher = createDecipheriv(CIPHER, toKey(secret), nonce, { authTagLength: TAG_BYTES });
    cipher.setAAD(toBytes(place)).setAuthTag(bytes.subarray(-TAG_BYTES));
    const clear = Buffer.concat([cipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()]);
    return JSON.parse(clear.toString());
  } catch (cause) {
    throw privacyErrors.error('sealed-value-invalid', `the sealed value at ${place.join(' ')} does not open`, {
      cause,
    });
  }
}

/** Node.js 24 throws and catches two errors for a key that is given as bytes, which costs more than the cipher's work. */
function toKey(secret: string): KeyObject {
  return createSecretKey(secret, 'base64url');
}

function toBytes(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value));
}
