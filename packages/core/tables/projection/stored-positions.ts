import type { StoredPositions } from '../../parts/part.ts';
import { askRebuild } from './state.ts';
import { commitChange, type RunningProjection } from './writer.ts';

/** Lets `tradewind recover` read the positions, and ask for a rebuild if the log has changed beneath them. */
export function storedPositions(running: RunningProjection): StoredPositions {
  const read = async () => (await running.store.progressOf(running.projection.name).read())?.state;
  return {
    group: running.parking.group,
    list: async () => (await read())?.positions ?? [],
    builtAt: async () => (await read())?.phase.startedAt,
    async forget() {
      if (!(await read())) return;
      const now = running.runtime.clock.now();
      await commitChange(running, async (state) => ({
        state: askRebuild({ ...state, positions: [] }, state.version, now),
      }));
    },
  };
}
