import type { Random } from '@tradewind/chassis/random.ts';
import type { Choices } from '@tradewind/core/systems/workload.ts';
import { between, chance, oneOf } from '../plan/draw.ts';

export function choicesOf(random: Random): Choices {
  return {
    int: (least, most) => between(random, least, most),
    pick: (items) =>
      oneOf(
        random,
        items.map((item) => ({ item })),
      ).item,
    chance: (probability) => chance(random, probability),
    uuid: () => random.id(),
  };
}
