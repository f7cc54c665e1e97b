import { mkdtempSync, rmSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createServer, getCACertificates, setDefaultCACertificates, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { reloadingAuthority } from '@tradewind/host/certificate-authority.ts';
import { openKafkaLog } from '@tradewind/log/kafka/log.ts';
import { writeFileAtomically } from '../../os/atomic-write.ts';
import { openAuthority, openServerCertificate, type CertificateAndKey } from './certificates.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'authority-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

const clients = ['kafkajs', 'platformatic'] as const;
const made = (name: string) => openAuthority({ folder: path.join(folder, name), now: Date.now() });

/**
 * Starts a TLS server that is not a broker, with a certificate from this authority. A client fails against it, but
 * completes the handshake if it trusts the certificate.
 */
async function listen(name: string, authority: CertificateAndKey) {
  const { certificate: cert, key } = await openServerCertificate(
    { folder: path.join(folder, name), now: Date.now() },
    'broker',
    {
      authority,
      hosts: ['localhost'],
    },
  );
  const met: TLSSocket[] = [];
  const server = createServer({ cert, key }, (socket) => {
    met.push(socket.on('error', () => undefined));
    socket.destroy();
  }).on('tlsClientError', () => undefined);
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const brokers = [`localhost:${(server.address() as AddressInfo).port}`];
  const open = async (client: (typeof clients)[number], tls: { readonly ca?: string }) => {
    await expect(
      openKafkaLog({ brokers, client, clientId: 'c', tls, clock, random: seededRandom(1), tryMs: 300 }),
    ).rejects.toMatchObject({ code: 'log-unavailable' });
    return met.length > 0;
  };
  return { open, close: () => server.close() };
}

/** These tests check which authority a running process trusts after the brokers' CA is replaced. */
test.each(clients)('the next connection of %s is made by the authority of today', async (client) => {
  const [before, today] = [await made(`${client}/before`), await made(`${client}/today`)];
  const broker = await listen(client, today);
  const file = path.join(folder, client, 'ca.pem');
  writeFileAtomically(file, before.certificate, 0o644);
  const tls = reloadingAuthority('KAFKA_CA_FILE', file);
  expect(await broker.open(client, tls)).toBe(false);
  writeFileAtomically(file, today.certificate, 0o644);
  expect(await broker.open(client, tls)).toBe(true);
  rmSync(file);
  expect(tls.ca).toBe(today.certificate);
  broker.close();
});

test.each(clients)('without an authority %s believes those that Node.js knows', async (client) => {
  const authority = await made(`${client}/known`);
  const broker = await listen(`${client}-known`, authority);
  expect(await broker.open(client, {})).toBe(false);
  const known = getCACertificates('default');
  setDefaultCACertificates([...known, authority.certificate]);
  try {
    expect(await broker.open(client, {})).toBe(true);
  } finally {
    setDefaultCACertificates(known);
    broker.close();
  }
});
