import type { Mutant } from './search/mutant.ts';

const domain = 'packages/core/sagas/domain/transition.ts';
const runtime = 'packages/core/sagas/runtime/committer.ts';

/** Planted bugs in the saga engine, and in the order that its saga confirms or cancels. */
export const sagaBugs: Mutant[] = [
  {
    name: 'compensation-lost',
    description: 'a saga that gives up never releases the credit',
    patches: [{ file: domain, find: 'const steps = saga.stages', replace: 'const steps = saga.stages.slice(1)' }],
  },
  {
    name: 'timeout-taken-for-failure',
    description: 'a step that timed out counts as rejected, and is not compensated',
    system: 'test/systems/ferry/system.ts',
    patches: [
      {
        file: domain,
        find: "{ reason: 'step-timed-out', detail }, rules)",
        replace: "{ reason: 'step-timed-out', detail }, rules, expired[0]?.step)",
      },
    ],
  },
  {
    name: 'step-in-flight-forgotten',
    description: 'a cancellation compensates the finished steps, but not the one in flight',
    patches: [
      {
        file: domain,
        find: '[compensate(saga, input, rules)]',
        replace: '[compensate(saga, input, rules, saga.pending[0]?.step)]',
      },
    ],
  },
  {
    name: 'resend-with-a-new-id',
    description: 'a command that is sent again gets a new id',
    patches: [
      {
        file: 'packages/core/sagas/runtime/commands.ts',
        find: 'writer.message(send, data, address.id)',
        replace: 'writer.message(send, data)',
      },
    ],
  },
  {
    name: 'cancellation-overtaken',
    description: 'a payment confirms the order, even if the customer has cancelled it meanwhile',
    patches: [{ file: domain, find: "conclusion?.outcome === 'confirmed' &&", replace: 'false &&' }],
  },
  {
    name: 'order-unchecked',
    description: 'the saga appends to an order without checking the version that it read',
    patches: [{ file: 'services/orders/saga/subject.ts', find: 'expected: version', replace: "expected: 'any'" }],
  },
  {
    name: 'duplicate-answer-counted',
    description: 'the answer to a command counts again when it is delivered again, though the saga has left its step',
    patches: [
      {
        file: domain,
        find: "&& !isDone(saga, step) && ruleOf(step).kind === 'event');",
        replace: '&& isDone(saga, step));',
      },
    ],
  },
  {
    name: 'early-start-without-its-commands',
    description: 'a saga that starts in the commit of its order stores neither its first command nor its timer',
    patches: [
      {
        file: 'packages/core/commands/runtime/shared-commits/shared-commits.ts',
        find: 'if (start) this.#add(draft, start);',
        replace: 'if (start) this.#add(draft, { ...start, effects: {} });',
      },
    ],
  },
  {
    name: 'joined-answer-lost',
    description: 'of two answers that share a commit, the events of only the first are stored',
    patches: [{ file: 'packages/core/sagas/runtime/changes.ts', find: ', ...next.write.events]', replace: ']' }],
  },
  {
    name: 'timer-lost',
    description: 'the timeout of a step is not stored with its command',
    patches: [
      {
        file: runtime,
        find: '...effects, timers,',
        replace: '...effects, timers: timers?.set?.length ? undefined : timers,',
      },
    ],
  },
];
