import { expect, test } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { connectKafkajs } from './kafkajs/broker-connection.ts';
import { NEEDED_REQUESTS } from './supported-broker.ts';

const [SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE] = [17, 18, 36];
const MECHANISM = 'SCRAM-SHA-512';

const int16 = (value: number) => Buffer.from([value >> 8, value & 255]);
const int32 = (value: number) => Buffer.concat([int16(0), int16(value)]);
const versions = [
  ...NEEDED_REQUESTS.map(([, key, version]) => [key, version, version]),
  [SASL_HANDSHAKE, 0, 1],
  [SASL_AUTHENTICATE, 0, 1],
];
/** The bodies with which a broker answers the requests before a login, by API key. */
const ANSWERS = new Map([
  [API_VERSIONS, [int16(0), int32(versions.length), ...versions.flat().map(int16), int32(0)]],
  [SASL_HANDSHAKE, [int16(0), int32(1), int16(MECHANISM.length), Buffer.from(MECHANISM)]],
]);

test('a broker that is too busy to finish a login has not refused the credentials', async () => {
  const asked: number[] = [];
  const broker = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (request: Buffer) => {
      asked.push(request.readInt16BE(4));
      const answer = ANSWERS.get(request.readInt16BE(4));
      const frame = answer && Buffer.concat([request.subarray(8, 12), ...answer]);
      if (frame) socket.write(Buffer.concat([int32(frame.length), frame]));
    });
  }).listen(0, '127.0.0.1');
  await once(broker, 'listening');
  const { port } = broker.address() as AddressInfo;
  const sasl = { mechanism: 'scram-sha-512', username: 'orders', password: 'secret' } as const;
  try {
    await expect(connectKafkajs({ host: '127.0.0.1', port }, { clientId: 'test', sasl })).rejects.toMatchObject({
      kind: 'disconnected',
    });
    expect(asked).toEqual([API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE]);
  } finally {
    broker.close();
  }
}, 20_000);
