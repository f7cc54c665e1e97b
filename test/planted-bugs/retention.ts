import type { Mutant } from '@tradewind/simulator/mutants/mutant.ts';

const system = 'test/declared/lockers/system.ts';

const bug = (name: string, description: string, file: string, ...edits: [string, string][]): Mutant => ({
  name: `retention-${name}`,
  description,
  system,
  patches: edits.map(([find, replace]) => ({ file: `packages/${file}`, find, replace })),
});

/** Planted bugs by which expiry changes more than it should. */
export const retentionBugs: Mutant[] = [
  bug('receipt-too-early', 'an old receipt goes while its saga is still stored', 'retention/causes.ts', [
    '!inUse.has(id)',
    'true',
  ]),
  bug('late-command-runs', 'a command from before the horizon is taken for new', 'engine/commands/handle-command.ts', [
    'oldSince && stored.revision === 0',
    'false',
  ]),
  bug('id-revived', 'a saga leaves no tombstone', 'retention/remove.ts', [
    'leavesTombstones: tombstones',
    'leavesTombstones: false',
  ]),
  bug('cut-past-consumer', 'the log is cut past a consumer', 'retention/blockers.ts', [
    'if (from < next)',
    'if (false)',
  ]),
  bug(
    'rebuild-without-history',
    'a rebuild reads only the log, and lacks the events of open aggregates',
    'views/rebuild/build.ts',
    ['this.#history?.read(ranges, BATCH_SIZE) ??', ''],
  ),
  bug(
    'half-a-row-returns',
    "a rebuild folds an expired saga's events that an aggregate has kept, and keeps the row",
    'views/rebuild/expired-rows.ts',
    ['silence(record) : record', 'record : record'],
    ['if (expired.size > 0) await onExpired', 'if (false) await onExpired'],
  ),
  {
    ...bug('expired-taken-for-lost', 'a recovery takes an expired saga for lost', 'recovery/sagas/kind.ts', [
      '!expired.has(stream)',
      'true',
    ]),
    scenario: 'restores',
  },
];
