import type { Mutant } from './search/mutant.ts';

const reads = 'services/order-history/http/read-order.ts';
/** The shop's views give the same rows if events come twice. The ferry line has one that counts. */
const counting = 'test/systems/ferry/system.ts';
const generation = 'packages/core/views/store/memory/generation.ts';

/** Planted bugs in the read model, which must equal the fold of its log. */
export const readingBugs: Mutant[] = [
  {
    name: 'position-apart-from-rows',
    description: 'the read model commits its position first, then its rows',
    patches: [
      {
        file: 'packages/core/views/consumer/writer.ts',
        find: 'if (!(await this.#commit(reached, folded))) return false;',
        replace: `await this.#commit(reached, { rows: [], streams: [] });
    if (!(await this.#commit([], folded))) return false;`,
      },
    ],
  },
  {
    name: 'held-events-folded-again',
    description: 'the projection does not ignore events that it has already applied',
    system: counting,
    patches: [
      {
        file: 'packages/core/views/fold/changes.ts',
        find: 'if (version <= (streams.get(stream) ?? known.streams.get(stream) ?? 0))',
        replace: 'if (version < 0)',
      },
    ],
  },
  {
    name: 'overtaken-consumer-applies',
    description: 'a consumer that was overtaken by another still writes its changes',
    system: counting,
    patches: [
      { file: generation, find: '?.next ?? 0) !== each.from))', replace: '?.next ?? 0) < each.from))' },
      {
        file: generation,
        find: "return holds && (!kept || this.#knowsKept(rows, kept)) ? 'committed' : 'conflict';",
        replace: "return 'committed';",
      },
    ],
  },
  {
    name: 'older-view-shown',
    description: 'a read that asks for a version gets the current view, however old',
    patches: [
      {
        file: reads,
        find: 'isPlaced(row) && row.version >= version',
        replace: 'isPlaced(row)',
      },
    ],
  },
  {
    name: 'open-view-taken-for-current',
    description: 'a read of an order that the view shows as open does not ask orders',
    patches: [{ file: reads, find: "return view.status === 'placed' ?", replace: 'return !view ?' }],
  },
  {
    name: 'late-view-taken-for-unknown',
    description: 'an order is unknown while the view is far behind',
    patches: [{ file: reads, find: "'folded', order, ahead", replace: "'folded', order: view" }],
  },
];
