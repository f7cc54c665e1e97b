import type { Mutant } from './search/mutant.ts';

const bug = (
  name: string,
  description: string,
  ...patches: [file: string, find: string, replace: string][]
): Mutant => ({
  name: `repair-${name}`,
  description,
  patches: patches.map(([file, find, replace]) => ({ file: `packages/${file}`, find, replace })),
});

/** Planted bugs by which a recovery does harm. The search in test/explore/repairs finds them. */
export const harmfulRepairs: Mutant[] = [
  bug('believes-any-dump', "a recovery fills the log from another installation's database", [
    'upkeep/recovery/system/history.ts',
    'if (!other) return;',
    'if (!other || other) return;',
  ]),
  bug(
    'runs-archived-command',
    'a recovery sends a command again that an operator has archived',
    ['core/commands/dead-letters/give-up.ts', 'if (receipt.answer) return;', 'if (receipt) return;'],
    ['upkeep/recovery/reactions/judge.ts', "if (trace === 'given-up') return { type: 'leave-out' };", ''],
  ),
  bug('decides-anew', 'a later release acts on an event that an earlier one has left out', [
    'core/parts/runtime/left-out.ts',
    'return events.filter(({ id }) => !found.has(id));',
    'return events;',
  ]),
  bug('releases-two-histories', 'a recovery lets a service with two histories serve', [
    'upkeep/recovery/events/database.ts',
    '!(diverged && (await this.#isRefusingWork()))',
    'true',
  ]),
];
