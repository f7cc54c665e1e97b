import type { Mutant } from './search/mutant.ts';

const planted =
  (system?: string) =>
  (name: string, description: string, file: string, ...[find, replace]: [string, string]): Mutant => ({
    name,
    description,
    ...(system && { system }),
    patches: [{ file: `packages/${file}`, find, replace }],
  });
const [inShop, inFerry] = [planted(), planted('test/systems/ferry/system.ts')];
const inHotel = planted('examples/hotel/system.ts');
const inRush = planted('test/systems/rush/system.ts');
const sharing = 'core/commands/runtime/shared-commits/shared-commits.ts';

/** Planted bugs in claims, shared commits, hand-overs, batches and the signals between pods. */
export const oneDatabaseBugs: Mutant[] = [
  inShop(
    'claim-without-a-lease',
    'a claimed command leaves its queue at once, so no process takes it over',
    'tasks/memory/tasks.ts',
    'if (!this.#over) this.#deliver();',
    `if (!this.#over) this.#deliver();
    for (const { worker } of this.#consumers) for (const item of worker.inFlight) this.#settle(item, { type: 'done' });`,
  ),
  inShop(
    'claim-before-the-commit',
    'a command is claimed and run although its commit is refused',
    'event-store/memory/append.ts',
    'check(durable, copied);',
    'if (enqueue?.(copied.tasks)) copied.tasks = []; check(durable, copied);',
  ),
  inHotel(
    'shared-commit-in-parts',
    'one store keeps its part of a shared commit that another refuses',
    'event-store/memory/store.ts',
    'const checked = checks.map((check) => check());',
    'const checked = checks.map((check) => check()()).map((versions) => () => versions);',
  ),
  inHotel(
    'shared-step-unchecked',
    "an aggregate's answer is added to a shared commit, whatever version its stream has by then",
    'core/aggregates/runtime/receiver.ts',
    'return { ...step, committed',
    "return { ...step, writes: step.writes.map((write) => ({ ...write, expected: 'any' as const })), committed",
  ),
  inFerry(
    'refused-steps-cached',
    'the steps of a shared commit that was refused are cached as if they were stored',
    sharing,
    'if (isCommitted) for (const step',
    'for (const step',
  ),
  inFerry(
    'first-step-lost',
    'when a shared commit is refused, its first step is not committed alone',
    sharing,
    'return isCommitted;',
    'return draft.steps.length > 1;',
  ),
  inFerry(
    'early-begin-unrecorded',
    "a worker is called without a receipt, as if its sender's commit had stored one",
    'core/workers/runtime/hand-over/noted-calls.ts',
    'committed: () => settle({ revision: 1, receipt }),',
    'effects: {}, committed: () => settle({ revision: 0, receipt }),',
  ),
  inHotel(
    'kept-before-the-commit',
    'a pod calls its own worker although the commit that sends the command is refused',
    'core/workers/runtime/hand-over/in-memory.ts',
    'if (own.length === 0) return append(writes, effects);',
    `if (own.length === 0) return append(writes, effects);
    for (const task of own) this.#handOver(task);`,
  ),
  inFerry(
    'batch-on-one-state',
    'the commands of a batch are all decided on the state before it',
    'core/aggregates/runtime/batch.ts',
    'latest = execution.after ?? execution.before;',
    'latest = execution.after ? { ...execution.after, state: execution.before.state } : execution.before;',
  ),
  inRush(
    'pods-hint-not-heard',
    'the gateway notes which replica has hinted, and wakes nobody',
    'gateway/http/replica-hints.ts',
    'this.#origins.set(channel, origin); this.wake(channel);',
    'this.#origins.set(channel, origin);',
  ),
  inRush(
    'pods-busy-relay-looks-once',
    'a relay tells the other pods to keep quiet, and then looks only once',
    'event-store/relay/notices.ts',
    'if (this.#clock.elapsed() < lane.pollsUntil)',
    'if (this.#clock.elapsed() < lane.quietUntil)',
  ),
  inRush(
    'pods-backlog-taken-for-read',
    "a saga takes the log's end for its own position, and sends commands again whose answers are unread",
    'core/sagas/runtime/backlog.ts',
    '[partitionName(each), each.committed]',
    '[partitionName(each), each.next]',
  ),
  inRush(
    'waking-member-tells-nobody',
    'a member of a resting group that alone finds a record takes the partitions of the others',
    'log/group/member.ts',
    'wakeup.wake(awakeChannel(this.#membership.group));',
    '',
  ),
];
