import type { Phase } from '../embedded/measure-program.ts';

/** Returns the load of a profile: `WINDOW` orders in flight (80), at most `RATE` a second, for `SECONDS` (10). */
export function profiledPhase({ WINDOW, RATE, SECONDS }: NodeJS.ProcessEnv): Phase {
  return {
    window: Number(WINDOW || 80),
    perSecond: Number(RATE || Infinity),
    warmUpMs: 6_000,
    measureMs: Number(SECONDS || 10) * 1_000,
  };
}
