import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { arbitraryGroup } from '../conformance/arbitrary-group.ts';
import { partitionName, type TopicPartition } from '../group/store.ts';
import { assignPartitions, type SubscribedMember } from './assignor.ts';
import { decodeAssignment, decodeSubscription, encodeAssignment, encodeSubscription } from './consumer-protocol.ts';

/** Rebalances until no member has to release a partition. */
function settle(readers: SubscribedMember[], partitions: Map<string, number>): SubscribedMember[] {
  for (let round = 0; round < 3; round += 1) {
    const assigned = assignPartitions(readers, partitions);
    for (const reader of readers) {
      const mine = assigned.get(reader.member) ?? [];
      for (const each of mine)
        expect(
          readers.some(
            (other) => other !== reader && other.owned.some((own) => partitionName(own) === partitionName(each)),
          ),
        ).toBe(false);
    }
    readers = readers.map((reader) => ({ ...reader, owned: assigned.get(reader.member) ?? [] }));
  }
  return readers;
}

function expectEven(readers: SubscribedMember[], partitions: Map<string, number>): void {
  for (const [topic, count] of partitions) {
    const among = readers.filter((each) => each.topics.includes(topic));
    const counts = among.map(({ owned }) => owned.filter((each) => each.topic === topic).length);
    expect(counts.reduce((sum, each) => sum + each, 0)).toBe(among.length > 0 ? count : 0);
    if (counts.length > 0) expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
  }
}

test('each partition falls to one member that reads its topic, evenly, and never to two at the same time while members come and go', async () => {
  await fc.assert(
    fc.property(arbitraryGroup, fc.array(fc.nat(5), { maxLength: 5 }), ({ members, partitions }, leaving) => {
      let readers: SubscribedMember[] = [];
      for (const member of members) {
        readers = settle([...readers, { ...member, owned: [] }], partitions);
        expectEven(readers, partitions);
      }
      for (const at of leaving) {
        if (readers.length > 1) readers = readers.filter((_, n) => n !== at % readers.length);
        readers = settle(readers, partitions);
        expectEven(readers, partitions);
      }
    }),
    { numRuns: 100 },
  );
});

test('no partition moves that need not', async () => {
  await fc.assert(
    fc.property(arbitraryGroup, ({ members, partitions }) => {
      const readers = settle(
        members.map((each) => ({ ...each, owned: [] })),
        partitions,
      );
      const again = assignPartitions(readers, partitions);
      for (const { member, owned } of readers)
        expect(new Set(again.get(member)?.map(partitionName))).toEqual(new Set(owned.map(partitionName)));
    }),
    { numRuns: 100 },
  );
  const partitions = new Map([['orders', 6]]);
  const of = (...numbers: number[]): TopicPartition[] => numbers.map((partition) => ({ topic: 'orders', partition }));
  const two = settle(
    [
      { member: 'a', topics: ['orders'], owned: of(0, 1, 2) },
      { member: 'b', topics: ['orders'], owned: of(3, 4, 5) },
      { member: 'c', topics: ['orders'], owned: [] },
    ],
    partitions,
  );
  expect(two.map(({ owned }) => owned.map(({ partition }) => partition))).toEqual([
    [0, 1],
    [3, 4],
    [2, 5],
  ]);
});

test('members that join one by one end with the same partitions of each topic, and small topics stay spread', () => {
  const topics = ['customers', 'inventory', 'orders', 'payments'];
  const join = (count: number) =>
    ['a', 'b', 'c', 'd'].reduce<SubscribedMember[]>(
      (readers, member) =>
        settle([...readers, { member, topics, owned: [] }], new Map(topics.map((topic) => [topic, count]))),
      [],
    );
  const numbers = join(4).map(({ owned }) => [...new Set(owned.map(({ partition }) => partition))]);
  expect(numbers.sort()).toEqual([[0], [1], [2], [3]]);
  const members = ['a', 'b', 'c', 'd'].map((member) => ({ member, topics, owned: [] }));
  const small = settle(members, new Map(topics.map((topic) => [topic, 1])));
  expect(small.filter(({ owned }) => owned.length > 0).length).toBeGreaterThan(1);
});

test('what members tell each other comes back as it was', async () => {
  const partitions = fc.uniqueArray(
    fc.record({ topic: fc.constantFrom('orders', 'customers', 'payments'), partition: fc.nat(1_000) }),
    {
      selector: partitionName,
    },
  );
  await fc.assert(
    fc.property(fc.uniqueArray(fc.string({ unit: 'grapheme', maxLength: 40 })), partitions, (of, owned) => {
      const interest = decodeSubscription(encodeSubscription({ topics: of, owned }));
      expect([interest.topics, new Set(interest.owned.map(partitionName))]).toEqual([
        of,
        new Set(owned.map(partitionName)),
      ]);
      expect(new Set(decodeAssignment(encodeAssignment(owned)).map(partitionName))).toEqual(
        new Set(owned.map(partitionName)),
      );
    }),
    { numRuns: 100 },
  );
  expect(decodeAssignment(Buffer.alloc(0))).toEqual([]);
});
