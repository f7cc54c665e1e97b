import { createPrivateKey } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { logConfig } from '@tradewind/host/config.ts';
import { kafkaSecurityOf } from '@tradewind/host/kafka-security.ts';
import { z } from 'zod';
import { openAuthority, type CertificateAndKey } from './certificates.ts';

let folder: string;
let one: CertificateAndKey;
let other: CertificateAndKey;

beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'client-certificate-'));
  const pair = (name: string) => openAuthority({ folder: path.join(folder, name), now: Date.now() });
  [one, other] = [await pair('one'), await pair('other')];
});
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string | Buffer): string {
  writeFileSync(path.join(folder, name), text);
  return path.join(folder, name);
}

const securityOf = (KAFKA_CERT_FILE?: string, KAFKA_KEY_FILE?: string) =>
  kafkaSecurityOf(z.object(logConfig).parse({ KAFKA_CERT_FILE, KAFKA_KEY_FILE }));

test('a certificate and key that cannot be used are named with the cause', () => {
  const [cert, key] = [write('cert', one.certificate), write('key', one.key)];
  const encrypted = createPrivateKey(one.key).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: 'any',
  });
  expect(() => securityOf(cert)).toThrow('KAFKA_KEY_FILE: is missing, and KAFKA_CERT_FILE is of no use without it');
  expect(() => securityOf(undefined, key)).toThrow('KAFKA_CERT_FILE: is missing');
  expect(() => securityOf(cert, `${key}-not`)).toThrow(`KAFKA_KEY_FILE: ${key}-not cannot be read`);
  expect(() => securityOf(key, cert)).toThrow(`KAFKA_CERT_FILE: ${key} holds no PEM certificate`);
  expect(() => securityOf(cert, write('encrypted', encrypted))).toThrow('holds no unencrypted PEM private key');
  expect(() => securityOf(cert, write('foreign', other.key))).toThrow(`is not the key of the certificate in ${cert}`);
});

test('a renewed certificate is used once its key has been renewed too', () => {
  const { tls, sasl } = securityOf(write('renewed', one.certificate), write('renewed-key', one.key));
  expect(sasl).toBeUndefined();
  write('renewed', other.certificate);
  expect(tls?.clientCertificate?.()).toEqual({ cert: one.certificate, key: one.key });
  write('renewed-key', other.key);
  expect(tls?.clientCertificate?.()).toEqual({ cert: other.certificate, key: other.key });
});
