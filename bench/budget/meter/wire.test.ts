import { expect, test } from '@jest/globals';
import { AmqpWire, KafkaWire } from './wire.ts';

const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex');

test('a message to RabbitMQ counts once, wherever its bytes are cut', () => {
  const protocol = Buffer.from('AMQP\0\0\x09\x01');
  const heartbeat = hex('08 0000 00000000 ce');
  const publish = hex('01 0001 00000004 003c 0028 ce');
  const bodyLikePublish = hex('03 0001 00000004 003c 0028 ce');
  const bytes = Buffer.concat([protocol, heartbeat, publish, bodyLikePublish]);
  for (let cut = 0; cut <= bytes.length; cut += 1) {
    const wire = new AmqpWire();
    const counts = [...wire.count([bytes.subarray(0, cut)]), ...wire.count([bytes.subarray(cut)])];
    expect(counts.reduce((sum, [, { messages = 0 }]) => sum + messages, 0)).toBe(1);
  }
});

test("Kafka's requests are counted by their kind, and only the response to a fetch is decoded", () => {
  const requests = [hex('00000008 000c 0003 00000001'), hex('00000008 0001 000b 00000002')];
  const responses = [hex('00000005 00000001 ff'), hex('00000012 00000002 00000000 0000 00000000 00000000')];
  expect([...new KafkaWire().count(requests, responses)]).toMatchObject([
    ['Heartbeat', { requests: 1 }],
    ['Fetch', { requests: 1 }],
    ['Fetch', { fetched: 0 }],
  ]);
});
