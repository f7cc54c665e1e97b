import type { Mutant } from './search/mutant.ts';

/** Returns a function that plants a bug in a file of `packages`. The ferry line finds it sooner than the shop. */
const inFile =
  (file: string) =>
  (name: string, description: string, find: string, replace: string): Mutant => ({
    name,
    description,
    system: 'test/systems/ferry/system.ts',
    patches: [{ file: `packages/${file}`, find, replace }],
  });

const inReceipt = inFile('core/commands/runtime/receipt.ts');
const inExecutor = inFile('core/aggregates/runtime/decider.ts');
const inRoutes = inFile('core/aggregates/runtime/commit-command.ts');

/** Planted bugs in the engine: receipts, states, routes and views. */
export const declaredBugs: Mutant[] = [
  inFile('core/commands/runtime/receipt-store.ts')(
    'receipt-unchecked',
    'a receipt is overwritten, whatever was stored meanwhile',
    'levels: [level]',
    "levels: [{ ...level, expected: 'any' as const }]",
  ),
  inFile('core/commands/runtime/handle-command.ts')(
    'receipt-after-the-events',
    "a command's receipt is a second commit, after its events",
    'await commitStep(service.context, step);',
    'await step.store.append(step.writes).then(() => commitStep({}, { ...step, writes: [] }));',
  ),
  inReceipt(
    'repeated-command-decided-again',
    'a command that has its answer reaches the aggregate again',
    "if (answer) return { type: 'answer', answer };",
    '',
  ),
  inReceipt(
    'overtaken-command-done',
    'a command takes effect although its compensation came first',
    "return undone ? { type: 'answer', answer: OVERTAKEN } : { type: 'execute' };",
    "return { type: 'execute' };",
  ),
  inReceipt(
    'repeated-compensation-done-again',
    'a compensation that has its answer is done again',
    "if (earlier) return { type: 'answer', answer: earlier };",
    '',
  ),
  inReceipt(
    'rejected-step-undone',
    'a step that was rejected is undone all the same',
    "if (answer.outcome !== 'events') return answer.outcome === 'accepted';",
    "return answer.outcome === 'events' || answer.outcome === 'accepted';",
  ),
  inReceipt(
    'begun-command-forgotten',
    'a compensation takes a worker that has not answered for one that did nothing',
    "if (begun) return { type: 'finish', command: begun };",
    '',
  ),
  {
    name: 'compensation-overtakes-call',
    description: 'a compensation does not wait for a call that runs past its deadline',
    system: 'test/systems/ferry/system.ts',
    // Each of these two checks would hold it back.
    patches: [
      {
        file: 'packages/core/commands/runtime/life-cycle.ts',
        find: 'if (reading.mayBeRunning)',
        replace: 'if (false)',
      },
      {
        file: 'packages/core/commands/runtime/receipt.ts',
        find: "if (begun) return { type: 'finish', command: begun };",
        replace: "if (begun) return { type: 'execute' };",
      },
    ],
  },
  inExecutor(
    'aggregate-version-unchecked',
    "an aggregate's events are appended whatever its version is",
    'expected: before.version, events: encoded',
    "expected: 'any' as const, events: encoded",
  ),
  inFile('core/state/fold.ts')(
    'state-shared',
    '`evolve` gets the Set of the initial state itself',
    'step(isolate(state), data)',
    'step(state, data)',
  ),
  inFile('core/commands/handler.ts')(
    'command-converted-again',
    "a worker's queue converts the euros of a saga's command once more",
    'envelope.converted ? decoder.check(envelope) : decoder.parse(envelope)',
    'decoder.parse(envelope)',
  ),
  inFile('core/sagas/runtime/inputs.ts')(
    'event-ends-two-waits',
    'one event ends every step that waits for its type',
    'oneForEachSaga([...answers, ...awaited])',
    '[...answers, ...awaited]',
  ),
  inRoutes(
    'route-keeps-no-answer',
    "a declared route does not store a command's response under its key",
    '{ ...(stored && { response: stored }), ...(levels && { levels }) }',
    '{}',
  ),
  inRoutes(
    'route-changes-any-owner',
    "a customer's command reaches the aggregate of another",
    'version > 0 && !isOwnedBy(caller, guard, { ...asRecord(state), [rules.id]: unscopedId(id) })',
    'false',
  ),
  inExecutor(
    'route-reads-the-cache',
    'a `GET` shows an aggregate as this process last saw it',
    'this.#states.loadOne(this.#streamOf(scoped), fresh)',
    'this.#states.loadOne(this.#streamOf(scoped))',
  ),
  inFile('core/views/reading/routes.ts')(
    'view-lists-any-owner',
    "a view lists everybody's rows to a customer",
    '{ [owner]: asked, ...others }',
    'others',
  ),
  inFile('core/views/reading/own-writes.ts')(
    'view-ignores-after',
    'a read of a view does not wait for the write that `after` names',
    '>= write.version',
    '>= 0',
  ),
  inFile('core/views/fold/changes.ts')(
    'view-folds-duplicates',
    'a view folds an event again that the log has twice',
    'version <= (streams.get(stream) ?? known.streams.get(stream) ?? 0)',
    'false',
  ),
  inFile('core/views/fold/batch-rows.ts')(
    'view-batch-loses-a-change',
    'two events of one batch are both folded into the row as it was loaded',
    'if (!this.#rows.has(key)) return apply',
    'if (this.#rows) return apply',
  ),
  inFile('core/views/consumer/writer.ts')(
    'view-index-stale',
    "a view's index keeps the values that a row had before",
    'allTermsOf(each.after, view)',
    'allTermsOf(each.before ?? each.after, view)',
  ),
];
