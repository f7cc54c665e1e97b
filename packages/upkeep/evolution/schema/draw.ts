import * as fc from 'fast-check';
import { xorshift128plus } from 'pure-rand/generator/xorshift128plus';

/** The seed is fixed, so that the same contracts always get the same verdict. */
const SEED = 1;
/** One choice in so many prefers small and extreme values. */
const BIAS = 3;

/** Draws the same values each time. Unlike `fc.sample`, it returns them at once, so that a check can be a plain function. */
export function draw<T>(arbitrary: fc.Arbitrary<T>, count: number): T[] {
  const random = new fc.Random(xorshift128plus(SEED));
  return Array.from({ length: count }, () => arbitrary.generate(random, BIAS).value);
}
