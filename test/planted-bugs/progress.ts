import type { Mutant } from './search/mutant.ts';

const hotel = 'examples/hotel/system.ts';
const pier = 'test/systems/pier/system.ts';
const deadlines = 'packages/core/sagas/deadlines';

/** Planted bugs by which accepted work is not done, although nothing is lost. */
export const progressBugs: Mutant[] = [
  {
    name: 'patient-step-gives-up',
    description: 'a step that declares no limit gives up after three attempts',
    system: hotel,
    patches: [{ file: 'packages/core/sagas/steps.ts', find: 'timeout === undefined ? Infinity : ', replace: '' }],
  },
  {
    name: 'deadline-overtakes-answer',
    description: 'a deadline fires while an answer that came in time is unread in the log',
    system: pier,
    patches: [{ file: `${deadlines}/unread-events.ts`, find: '...tails.flatMap(({ found }) => found),', replace: '' }],
  },
  {
    name: 'deadline-overtakes-parked-answer',
    description: 'a deadline fires while an answer that came in time is parked',
    system: pier,
    patches: [{ file: `${deadlines}/unread-events.ts`, find: '...(await this.#readParked())', replace: '' }],
  },
  {
    name: 'deadline-overtakes-outbox',
    description: "a deadline fires while an answer that came in time waits in the outbox of the saga's own database",
    system: pier,
    patches: [{ file: `${deadlines}/deadlines.ts`, find: 'now - backlog.oldestMs', replace: 'now' }],
  },
  {
    name: 'outage-uses-attempt',
    description: "an outage of the saga's own database uses up the last attempt of a step",
    system: pier,
    patches: [{ file: `${deadlines}/limits.ts`, find: '!outage || !countsAttempts(step)', replace: 'step' }],
  },
];
