import type { Mutant } from './search/mutant.ts';

/** Planted bugs in the log, which must keep each key in order and give each partition one reader. */
export const logBugs: Mutant[] = [
  {
    name: 'key-order-broken',
    description: 'events are partitioned by their own id instead of their key',
    patches: [
      {
        file: 'packages/event-store/relay/publish.ts',
        find: 'messages.push({ key: row.key, envelope: row.envelope }, ...parts)',
        replace: 'messages.push({ key: row.envelope.id, envelope: row.envelope })',
      },
    ],
  },
  {
    name: 'lease-unfenced',
    description: 'a consumer that has lost its partition can still commit its position',
    patches: [
      {
        file: 'packages/log/memory/group-store.ts',
        find: 'return lease?.holder === member && lease.epoch === epoch ? lease : undefined;',
        replace: 'void [member, epoch];\n    return lease;',
      },
    ],
  },
  {
    name: 'failed-batch-committed',
    description: 'a batch whose handling failed counts as handled',
    patches: [
      {
        file: 'packages/log/group/partition-consumer.ts',
        find: 'logger?.warn({ err: error, group, topic, partition, position: this.#position, attempt }, failure);',
        replace:
          'logger?.warn({ err: error, group, topic, partition, position: this.#position, attempt }, failure);\n        return true;',
      },
    ],
  },
];
