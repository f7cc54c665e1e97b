import type { Mutant } from './search/mutant.ts';

const scenario = 'restores' as const;
const check = {
  file: 'packages/event-store/continuity/examine.ts',
  find: 'return unsent ?? compare(both, stored.checkpoint, thorough);',
};
const AGREEMENT = `{ type: 'agreement' as const, marks: stored.checkpoint.marks ?? [] }`;
const takingBack = {
  file: 'packages/upkeep/recovery/events/database.ts',
  find: '{ events, levels, inbox, responses, timers, tasks }',
};

/** Planted bugs in the check of a store against its log, and in the recovery. */
export const restoreBugs: Mutant[] = [
  {
    name: 'restore-unchecked-at-start',
    description: 'a process that starts does not compare its database with the log',
    scenario,
    patches: [{ ...check, replace: `if (agreed.revision === 0) return ${AGREEMENT}; ${check.find}` }],
  },
  {
    name: 'restore-unchecked-at-reconnect',
    description: 'a running process does not compare a database that has taken the place of its own',
    scenario,
    patches: [
      { ...check, replace: `if (agreed.run && agreed.run !== database.run) return ${AGREEMENT}; ${check.find}` },
    ],
  },
  {
    name: 'restore-without-levels',
    description: 'a recovery takes events back, but not their changes of levels',
    scenario,
    patches: [{ ...takingBack, replace: '{ events, inbox, responses, timers, tasks }' }],
  },
  {
    name: 'restore-without-timers',
    description: 'a recovery gives the sagas that it takes back no timers',
    scenario,
    patches: [{ ...takingBack, replace: '{ events, levels, inbox, responses, tasks }' }],
  },
  {
    name: 'restore-without-inbox',
    description: 'a recovery does not note which messages were handled',
    scenario,
    patches: [{ ...takingBack, replace: '{ events, levels, responses, timers, tasks }' }],
  },
  {
    name: 'restore-without-keys',
    description: 'a recovery does not note which idempotency keys were used',
    scenario,
    patches: [{ ...takingBack, replace: '{ events, levels, inbox, timers, tasks }' }],
  },
  {
    name: 'restore-leaves-orphans',
    description: 'a recovery does not compensate what the commands of a lost saga have done',
    scenario,
    patches: [
      {
        file: 'packages/upkeep/recovery/sagas/reconciliation.ts',
        find: 'traces.some(wasSent) &&',
        replace: 'false &&',
      },
    ],
  },
  {
    name: 'short-recovery-skips-a-record',
    description: 'a short recovery begins one record too late in the topic of its service',
    scenario,
    patches: [
      {
        file: 'packages/upkeep/recovery/events/topic.ts',
        find: 'Math.max(ends.first, this.known)',
        replace: 'Math.max(ends.first, this.known < 0 ? 0 : this.known + 2)',
      },
    ],
  },
  {
    name: 'short-recovery-holds-all',
    description: 'a short recovery takes each service for restored',
    scenario,
    patches: [
      {
        file: 'packages/upkeep/recovery/short/diagnose.ts',
        find: 'const aside = isBehind ?',
        replace: 'const aside = true ?',
      },
    ],
  },
  {
    name: 'short-recovery-releases-early',
    description: 'a short recovery lets its service work before the events are back',
    scenario,
    patches: [
      {
        file: 'packages/upkeep/recovery/short/recover.ts',
        find: 'const onUnread =',
        replace: 'for (const [each, marks] of ends) await release(each, marks, this.#now()); const onUnread =',
      },
    ],
  },
  {
    name: 'restore-keeps-old-offsets',
    description: 'after a lost log is filled again, a read model keeps its positions in the former one',
    scenario,
    patches: [
      {
        file: 'packages/upkeep/recovery/system/full.ts',
        find: 'if (rebuilds) await consumer.positions?.forget();',
        replace: '',
      },
    ],
  },
  {
    name: 'raise-keeps-old-records',
    description: 'a raise of the partitions leaves the old records where they are',
    scenario,
    patches: [
      { file: 'packages/upkeep/recovery/log/raise.ts', find: 'if (first < next) await', replace: 'if (false) await' },
    ],
  },
  {
    name: 'raise-forgotten-by-backup',
    description: 'a database from before a raise spreads its keys over the former partitions',
    scenario,
    patches: [{ file: 'packages/event-store/pin-spread.ts', find: 'if (pinned >= actual) return', replace: 'return' }],
  },
];
