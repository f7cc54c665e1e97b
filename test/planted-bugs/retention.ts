import type { Mutant } from './search/mutant.ts';

const system = 'test/systems/lockers/system.ts';

const bug = (name: string, description: string, file: string, ...edits: [string, string][]): Mutant => ({
  name: `retention-${name}`,
  description,
  system,
  patches: edits.map(([find, replace]) => ({ file: `packages/${file}`, find, replace })),
});

/** Planted bugs by which expiry changes more than it should. */
export const retentionBugs: Mutant[] = [
  bug('receipt-too-early', 'an old receipt goes while its saga is still stored', 'upkeep/retention/causes.ts', [
    '!inUse.has(id)',
    'true',
  ]),
  bug(
    'late-command-runs',
    'a command from before the horizon is taken for new',
    'core/commands/runtime/read-receipt.ts',
    ['oldSince && stored.revision === 0', 'false'],
  ),
  bug('id-revived', 'a saga leaves no tombstone', 'upkeep/retention/remove.ts', [
    'leavesTombstones: tombstones',
    'leavesTombstones: false',
  ]),
  bug('cut-past-consumer', 'the log is cut past a consumer', 'upkeep/retention/blockers.ts', [
    'if (from < next)',
    'if (false)',
  ]),
  bug(
    'rebuild-without-history',
    'a rebuild reads only the log, and lacks the events of open aggregates',
    'core/views/rebuild/build.ts',
    ['this.#history?.read(ranges, BUILD_BATCH_SIZE) ??', ''],
  ),
  bug(
    'half-a-row-returns',
    "a rebuild folds an expired saga's events that an aggregate has kept, and keeps the row",
    'core/views/rebuild/expired-rows.ts',
    ['silence(record) : record', 'record : record'],
    ['if (expired.size > 0) await onExpired', 'if (false) await onExpired'],
  ),
  {
    ...bug('expired-taken-for-lost', 'a recovery takes an expired saga for lost', 'upkeep/recovery/sagas/kind.ts', [
      '!expired.has(stream)',
      'true',
    ]),
    scenario: 'restores',
  },
];

/** Planted bugs by which data goes or stays wrongly. The search on PostgreSQL must find them. */
export const wrongEndings: Mutant[] = [
  bug(
    'closed-sees-placeholder',
    'closed sees placeholders for personal values',
    'upkeep/retention/closed-aggregates.ts',
    ['personal.replace(each, open)', 'personal.blank(each)'],
  ),
  bug('trusts-own-clock', 'a pass goes by the clock of its process', 'upkeep/retention/clocks.ts', [
    'await store.readClock()',
    'clock.now()',
  ]),
  bug(
    'trusts-writer',
    'an event is as old as its writer says',
    'upkeep/retention/stored-times.ts',
    ['storedAt ?? ', ''],
    ['times[index] ?? ', ''],
  ),
  bug('no-wait', 'a shorter period deletes at once', 'core/retention/runtime/grace.ts', [
    'return isAtStake ?',
    'return false ?',
  ]),
  bug(
    'dry-run-misses-aggregates',
    'a dry run leaves out the aggregates that wait for a saga',
    'upkeep/retention/causes.ts',
    ['pass.dryRun', 'false'],
  ),
  bug('schedule-keeps-copy', "an ended schedule keeps its aggregate's event", 'upkeep/retention/ended-schedules.ts', [
    'gone.every(Boolean)',
    'false',
  ]),
];
