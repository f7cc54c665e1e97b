import type { Mutant } from './search/mutant.ts';

const relay = 'packages/event-store/relay/worker.ts';
const passes = 'packages/event-store/relay/passes.ts';

/** Planted bugs in the outbox, which must publish each message at least once and in order. */
export const outboxBugs: Mutant[] = [
  {
    name: 'outbox-outside-of-the-transaction',
    description: 'the saga writes its outbox rows in a second append, after its events',
    patches: [
      {
        file: 'packages/core/sagas/runtime/committer.ts',
        find: 'await this.#write(id, change, { inbox, response });',
        replace: `await this.#write(id, { ...change, tasks: [] }, { inbox, response });
          await context.store.append([], { tasks: change.tasks });`,
      },
    ],
  },
  {
    name: 'outbox-deleted-before-published',
    description: 'the relay deletes its rows, then publishes them',
    patches: [
      {
        file: passes,
        find: `const ids = await this.#publishPage(rows, blocked);
    if (blocked.size === 0) this.#cursor.markSeen(lastIdOf(rows, 0));
    const { epoch } = this.#lease;
    if (epoch === undefined || ids.length === 0) return;`,
        replace: `const { epoch } = this.#lease;
    if (epoch !== undefined) this.#published = { epoch, ids: rows.map((row) => row.id) };
    await this.deletePublished();
    const ids = await this.#publishPage(rows, blocked);
    if (epoch === undefined || ids.length > 0) return;`,
      },
    ],
  },
  {
    name: 'failed-publish-taken-for-done',
    description: 'the relay deletes rows whose publish failed',
    patches: [
      {
        file: passes,
        find: `if (!isRefused(error)) throw error;
      return this.#publishOneByOne(free, blocked);`,
        replace: `if (!isRefused(error)) return free.map((row) => row.id);
      return this.#publishOneByOne(free, blocked);`,
      },
    ],
  },
  {
    name: 'relay-epoch-unchecked',
    description: 'the store deletes outbox rows for a relay that no longer leads',
    patches: [
      {
        file: 'packages/event-store/memory/outbox.ts',
        find: '      if (durable.leases.get(lane)?.epoch !== epoch) return false;\n',
        replace: '      void epoch;\n',
      },
    ],
  },
  {
    name: 'position-moves-to-the-newest-event',
    description: "the relay's position moves past events that were committed while a page was published",
    patches: [
      {
        file: 'packages/event-store/memory/outbox.ts',
        find: 'durable.relayPosition = stored.position;',
        replace: 'durable.relayPosition = durable.position;',
      },
    ],
  },
  {
    name: 'hint-trusted',
    description: 'the relay never polls: it looks for rows only after a wakeup',
    patches: [
      {
        file: relay,
        find: 'await this.#waitForHint(settings.pollMs, true)',
        replace: 'await this.#waitForHint(settings.pollMs * 1e6, true)',
      },
    ],
  },
];
