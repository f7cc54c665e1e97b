import { expect, test } from '@jest/globals';
import { describeCopies } from './format.ts';

const deletion = { at: '2027-01-01T00:00:00.000Z', hasKafka: true, hasKeyStore: true, erasedPeople: 0 };

test.each([
  [{}, { retention: '90d' }, 'Kafka has its events until 2027-04-10'],
  [{}, {}, 'Kafka has its events for good'],
  [{ hasKafka: false, hasKeyStore: false }, {}, 'a restore of all databases undoes the deletion'],
  [{ erasedPeople: 2 }, {}, 'keeps 2 ids'],
] as const)('a deletion with %j in a system with %j says: %s', (facts, system, text) => {
  expect(describeCopies({ ...deletion, ...facts }, system).join('\n')).toContain(text);
});
