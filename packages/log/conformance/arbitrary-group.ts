import * as fc from 'fast-check';

const topics = ['orders', 'customers', 'payments'];

/** Generates a consumer group: members that each read some of three topics, and each topic's number of partitions. */
export const arbitraryGroup = fc
  .record({
    members: fc.uniqueArray(fc.record({ member: fc.uuid(), topics: fc.subarray(topics, { minLength: 1 }) }), {
      selector: (each) => each.member,
      minLength: 1,
      maxLength: 6,
    }),
    partitions: fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 3, maxLength: 3 }),
  })
  .map(({ members, partitions }) => ({
    members,
    partitions: new Map(topics.map((topic, n) => [topic, partitions[n] ?? 1])),
  }));
