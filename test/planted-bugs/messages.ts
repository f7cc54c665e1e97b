import type { Mutant } from './search/mutant.ts';

/** Planted bugs in message handling, which must take effect once and acknowledge only when that is safe. */
export const messageBugs: Mutant[] = [
  {
    name: 'inbox-skipped',
    description: 'customers writes neither an inbox row nor a receipt with the events of a command',
    patches: [
      {
        file: 'packages/core/commands/runtime/answers.ts',
        find: 'effects: { ...append.effects, inbox }',
        replace: 'effects: {}',
      },
    ],
  },
  {
    name: 'task-acknowledged-before-commit',
    description: 'notifications acknowledges a task before it has stored the result',
    patches: [
      {
        file: 'packages/core/commands/runtime/dispatcher.ts',
        find: 'await executor.handle(toDelivered(service, { command, executor, lineage, copy, turn }, envelope));',
        replace: `const handling = executor.handle(toDelivered(service, { command, executor, lineage, copy, turn }, envelope));
          await (copy.queue.startsWith('notifications.') ? void handling.catch(() => undefined) : handling);`,
      },
    ],
  },
  {
    name: 'position-committed-before-handling',
    description: 'the consumer of sagas and reactions reports a batch as handled as soon as it has begun',
    patches: [
      {
        file: 'packages/core/parts/runtime/event-consumer.ts',
        find: '        handleBatch,\n',
        replace: '        async (batch) => void handleBatch(batch).catch(() => undefined),\n',
      },
    ],
  },
  {
    name: 'failed-record-skipped',
    description: 'a record whose handling failed is skipped, and the position moves on',
    patches: [
      {
        file: 'packages/log/handle-by-key.ts',
        find: '  if (failure) throw failure.error;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'retry-without-limit',
    description: 'a message of an unknown type is retried without limit',
    patches: [
      {
        file: 'packages/tasks/command-handler.ts',
        find: "return { type: 'dead', reason };",
        replace: "return { type: 'retry', reason, uncounted: true };",
      },
    ],
  },
  {
    name: 'lost-delivery-forgotten',
    description: 'unacknowledged tasks of a dead consumer are not redelivered',
    patches: [
      {
        file: 'packages/tasks/memory/queue.ts',
        find: '        this.#putBack({ ...task, redelivered: true });\n',
        replace: '        void task;\n',
      },
    ],
  },
];
