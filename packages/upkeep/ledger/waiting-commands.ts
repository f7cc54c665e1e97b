import type { System } from '@tradewind/core/systems/system.ts';
import { addWaiting, type Waiting } from '@tradewind/tasks/add-waiting.ts';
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
      const [depths, waiting] = [await tasks.depths(), new Array<Waiting>()];
      for (const { name } of services.filter(({ needs }) => needs.store))
        for await (const backlog of sources.store(name).backlogs?.() ?? []) waiting.push(backlog);
      return addWaiting(depths, waiting);
    },
  };
}
