import type { Random } from '@tradewind/chassis/random.ts';

/** Returns the indexes of `keys` in a random order in which equal keys keep their relative order. */
export function reorderAcrossKeys(keys: string[], random: Random): number[] {
  const lanes = [...Map.groupBy(keys.keys(), (at) => keys[at] ?? '').values()];
  const order: number[] = [];
  while (lanes.length > 0) {
    const at = Math.floor(random.next() * lanes.length);
    const next = lanes[at]?.shift();
    if (next === undefined) lanes.splice(at, 1);
    else order.push(next);
  }
  return order;
}
