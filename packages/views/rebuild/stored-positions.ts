import type { StoredPositions } from '@tradewind/declaration/part.ts';
import type { RunningView } from '../running-view.ts';
import { dropIfUnusedSince } from './generations.ts';

/**
 * Offers a view's positions to `tradewind recover`. They are forgotten with the generations of all versions, since each
 * has positions in the same log. The next start builds the view as if it were new.
 */
export function storedPositions({ store, catalogues, parking }: RunningView): StoredPositions {
  return {
    group: parking.group,
    async list() {
      const { live } = await catalogues.own();
      return live === undefined ? [] : store.positions(live);
    },
    async forget() {
      for (const version of (await catalogues.all()).keys())
        await catalogues.change((is) => dropIfUnusedSince(is, Infinity), version);
    },
  };
}
