import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Erasure, KeyStore } from './keys/port.ts';

/** A copy that is older than this is read anew, since a count cannot show every way in which a store was replaced. */
const TRUSTED_MS = 3_600_000;

/**
 * Returns a function that lists a key store's erasures, given their number. It reads only the newest, unless those do not
 * add up to that number, as after a restore or with a clock that is behind.
 */
export function followErasures(store: KeyStore, clock: Clock): (count: number) => Promise<Erasure[]> {
  const kept = new Map<string, Erasure>();
  let trustedUntil = -Infinity;
  return async (count) => {
    if (kept.size > 0 && clock.elapsed() < trustedUntil) {
      const newest = [...kept.values()].reduce((latest, { at }) => (at > latest ? at : latest), '');
      for (const each of await store.erasures(newest)) kept.set(each.subject, each);
      if (kept.size === count) return [...kept.values()];
    }
    kept.clear();
    for (const each of await store.erasures()) kept.set(each.subject, each);
    trustedUntil = clock.elapsed() + TRUSTED_MS;
    return [...kept.values()];
  };
}
