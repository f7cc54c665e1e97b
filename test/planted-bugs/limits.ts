import type { Mutant } from './search/mutant.ts';

const inMailer = (name: string, description: string, file: string, [find, replace]: [string, string]): Mutant => ({
  name,
  description,
  system: 'test/systems/mailer/system.ts',
  patches: [{ file: `packages/core/commands/runtime/backlog/${file}`, find, replace }],
});

/** Planted bugs in the backlogs of workers. */
export const limitBugs: Mutant[] = [
  inMailer(
    'limit-for-each-process',
    "a process keeps a worker's limits, but does not count the calls of the others",
    'holder.ts',
    ['holder !== this.#id || !removed.includes(id)', 'holder === this.#id && !removed.includes(id)'],
  ),
  inMailer(
    'retry-loses-its-place',
    'a command of a key with `atOnce: 1` waits for its retry behind the later ones',
    'rows.ts',
    ['const inOrder = place?.inOrder === true', 'const inOrder = false'],
  ),
  inMailer(
    'oldest-row-first',
    'the oldest row starts first, so a key with many rows keeps the others waiting',
    'choose.ts',
    ['a.round - b.round || a.turn - b.turn', 'a.row.dueAt - b.row.dueAt'],
  ),
];
