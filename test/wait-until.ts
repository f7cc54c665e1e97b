import { setTimeout as sleep } from 'node:timers/promises';

/** Resolves when a condition holds. If that takes too long, it rejects and says what was awaited. */
export async function waitUntil(
  what: string,
  holds: () => boolean | Promise<boolean>,
  { withinMs = 120_000, everyMs = 100 } = {},
): Promise<void> {
  for (const end = Date.now() + withinMs; !(await holds()); await sleep(everyMs))
    if (Date.now() > end) throw new Error(`${what}: not within ${withinMs / 1_000} s`);
}
