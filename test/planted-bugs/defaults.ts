import type { Mutant } from './search/mutant.ts';

const system = 'test/systems/kiosk/system.ts';

/** Planted bugs that take out what a saga does by default. */
export const defaultBugs: Mutant[] = [
  {
    name: 'cancelled-after-its-pivot',
    description: 'a saga can be cancelled while its pivot is under way',
    system,
    patches: [
      {
        file: 'packages/core/sagas/domain/state.ts',
        find: '[...saga.pending, ...saga.done.filter',
        replace: '[...saga.done.filter',
      },
    ],
  },
  {
    name: 'early-payment-dropped',
    description: "a webhook's event that comes before its saga is not kept",
    system,
    patches: [
      {
        file: 'packages/core/sagas/runtime/early-events.ts',
        find: "envelope.causationid.startsWith('webhook:')",
        replace: 'false',
      },
    ],
  },
];
