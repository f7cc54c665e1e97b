import { expect, test } from '@jest/globals';
import { sampleSystem } from '../../../../test/systems/sample-system.ts';
import { kafkaAclsOf, kafkaEnvironment } from './kafka.ts';
import { parseListeners } from './listeners.ts';

const system = sampleSystem('rooms', 'bookings');

test('a listener is a user of Kafka that may read its topics in its own groups', () => {
  const served = { ...system, listeners: parseListeners(system, ' audit=tradewind.rooms  news=tradewind.bookings') };
  const rights = kafkaAclsOf(served).filter(({ user }) => user === 'audit');
  expect(rights.map(({ resource, name, operations }) => `${resource} ${name} ${operations.join()}`)).toEqual([
    'topic tradewind.rooms read,describe',
    'group audit read,describe',
    'group audit. read,describe',
  ]);
  expect(kafkaEnvironment(served, (_, user) => `of-${user}`)).toContain('user_news="of-news"');
});

test.each([
  ['audit', 'must be NAME=TOPIC'],
  ['rooms=tradewind.bookings', 'has the name of another user'],
  ['broker=tradewind.rooms', 'has the name of another user'],
  ['audit=rooms', 'the topics are tradewind.rooms, tradewind.bookings'],
])('LISTENERS=%s is refused', (text, message) => {
  expect(() => parseListeners(system, text)).toThrow(message);
});
