import type { Mutant } from './search/mutant.ts';

const BIKES = 'test/systems/bikes';
const planted =
  (release: 'prepared' | 'unprepared') =>
  (name: string, description: string, file: string, ...[find, replace]: [string, string]): Mutant => ({
    name,
    description,
    system: `${BIKES}/${release}.ts`,
    release: { old: `${BIKES}/first.ts`, rollsBack: release === 'prepared' },
    patches: [{ file: `packages/${file}`, find, replace }],
  });
const [inRollout, inRollback] = [planted('unprepared'), planted('prepared')];

/** Planted bugs that only show while one release follows another. */
export const rolloutBugs: Mutant[] = [
  inRollout(
    'parked-awaits-a-person',
    'an event that an older process could not read stays parked after the rollout',
    'log/parking/take-up.ts',
    "this.#parking.hasFailedOn(record) ? 'leave' : 'redrive'",
    "'leave'",
  ),
  inRollout(
    'new-event-skipped',
    'an older process skips an event of a new type, which the newer one has a handler for',
    'log/parking/read-types.ts',
    'return type !== undefined && this.ofGroup.includes(type);',
    'return false;',
  ),
  inRollout(
    'unreadable-command-stays-dead',
    'a command that an older process could not handle stays a dead letter after the rollout',
    'tasks/unreadable-letters.ts',
    'if (ids.length === 0) return;',
    'return;',
  ),
  inRollback(
    'done-step-still-needed',
    'a step that is done keeps the release before it from starting',
    'core/sagas/domain/needed-steps.ts',
    'open.has(step) || undoable.some(',
    'open.has(step) || reached.has(step) || undoable.some(',
  ),
  inRollback(
    'version-written-early',
    'a release with writeOld writes the new version, which the release before it cannot read',
    'messages/contract.ts',
    ', ...(writeOld && { writeOld }) }',
    ' }',
  ),
];
