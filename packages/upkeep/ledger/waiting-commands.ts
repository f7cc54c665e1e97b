import type { System } from '@tradewind/core/systems/system.ts';
import type { LedgerSources } from './sources.ts';

/**
 * Returns the queues as an audit sees them: a command that waits in a backlog counts as `retrying`. A command goes from its
 * queue to the backlog, so reading in that order misses none.
 */
export function countBacklogsIn({ services }: System, sources: LedgerSources): LedgerSources['tasks'] {
  const { tasks } = sources;
  return {
    ...(tasks.features && { features: tasks.features }),
    deadLetters: (...wanted) => tasks.deadLetters(...wanted),
    async depths() {
      const [depths, waiting] = [await tasks.depths(), new Map<string, number>()];
      for (const { name } of services.filter(({ needs }) => needs.store))
        for await (const { queue, commands } of sources.store(name).backlogs?.() ?? []) waiting.set(queue, commands);
      return depths.map((depth) =>
        depth.retrying === null ? depth : { ...depth, retrying: depth.retrying + (waiting.get(depth.queue) ?? 0) },
      );
    },
  };
}
