import type { Mutant } from './search/mutant.ts';

const system = 'test/systems/kiosk/system.ts';
const wallet = 'test/systems/wallet/system.ts';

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
  {
    name: 'overtaking-event-dropped',
    description: 'an event that is read before the event that starts its saga is not kept',
    system: wallet,
    patches: [
      {
        file: 'packages/core/sagas/runtime/early-events.ts',
        find: 'const beforeStart = {',
        replace: 'if (!mayPrecede) return undefined;\n  const beforeStart = {',
      },
    ],
  },
  {
    name: 'undo-without-its-data',
    description: "an undo gets the saga's input, and not the data that its step was sent with",
    system: wallet,
    patches: [
      {
        file: 'packages/core/sagas/runtime/sent-data.ts',
        find: 'if (isUndo) return this.#ofUndo(step, saga, pending, sent);',
        replace: 'if (isUndo) return this.#straightFromInput(step, saga, pending.step);',
      },
    ],
  },
  {
    name: 'owner-unchecked',
    description: "an aggregate takes the step of another customer's saga",
    system: wallet,
    patches: [{ file: 'packages/core/commands/owner.ts', find: "found !== '' && found !== id", replace: 'false' }],
  },
];
