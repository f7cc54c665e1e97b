import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { arbitraryGroup } from '../conformance/arbitrary-group.ts';
import { assignedTo } from './assignment.ts';
import { partitionName, type GroupView } from './store.ts';

const view = arbitraryGroup.map(({ members, partitions }): GroupView => ({
  members,
  claims: [...partitions].flatMap(([topic, count]) =>
    Array.from({ length: count }, (_, partition) => ({ topic, partition, epoch: 0 })),
  ),
}));

test('each partition falls to exactly one member that reads its topic, or to none if there is none', async () => {
  await fc.assert(
    fc.property(view, (group) => {
      for (const claim of group.claims) {
        const owners = group.members.filter(({ member }) => assignedTo(group, member).has(partitionName(claim)));
        const readers = group.members.filter((each) => each.topics.includes(claim.topic));
        expect(owners).toHaveLength(Math.min(1, readers.length));
        expect(readers).toEqual(expect.arrayContaining(owners));
      }
    }),
    { numRuns: 100 },
  );
});

test('the readers of a topic differ by one partition of it at most', async () => {
  await fc.assert(
    fc.property(view, (group) => {
      for (const topic of new Set(group.claims.map((claim) => claim.topic))) {
        const readers = group.members.filter((each) => each.topics.includes(topic));
        const counts = readers.map(
          ({ member }) => [...assignedTo(group, member)].filter((name) => name.startsWith(`${topic}/`)).length,
        );
        if (counts.length > 0) expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
      }
    }),
    { numRuns: 100 },
  );
});

test('the order in which members are listed does not matter', async () => {
  await fc.assert(
    fc.property(view, (group) => {
      const turned = { ...group, members: [...group.members].reverse() };
      for (const { member } of group.members) expect(assignedTo(turned, member)).toEqual(assignedTo(group, member));
    }),
    { numRuns: 50 },
  );
});
