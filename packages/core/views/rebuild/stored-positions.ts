import type { StoredPositions } from '../../parts/part.ts';
import type { RunningView } from '../running-view.ts';
import { dropIfUnusedSince } from './generations.ts';

/**
 * Lets `tradewind recover` list and reset the log offsets that a view has stored. A reset drops the generations of all
 * versions of the view, since each has offsets in the same log. The next start builds the view as if it were new.
 */
export function storedPositions({ store, catalogues, parking }: RunningView): StoredPositions {
  return {
    group: parking.group,
    async list() {
      const { live } = await catalogues.own();
      return live === undefined ? [] : store.positions(live);
    },
    async builtAt() {
      const { firstBuiltAt, rebuild } = await catalogues.own();
      return firstBuiltAt ?? rebuild.startedAt;
    },
    async forget() {
      for (const version of (await catalogues.all()).keys())
        await catalogues.change((is) => dropIfUnusedSince(is, Infinity), version);
    },
  };
}
