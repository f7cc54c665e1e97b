import { setTimeout as sleep } from 'node:timers/promises';

/** Asks until the answer is truthy, and returns it. If that takes too long, it rejects and says what was awaited. */
export async function poll<Value>(
  what: string,
  ask: () => Value | Promise<Value>,
  { withinMs = 120_000, everyMs = 100 } = {},
) {
  for (const end = Date.now() + withinMs; ; await sleep(everyMs)) {
    const answer = await ask();
    if (answer) return answer;
    if (Date.now() > end) throw new Error(`${what}: not within ${withinMs / 1_000} s`);
  }
}

/** Resolves when a condition holds. */
export async function waitUntil(...condition: Parameters<typeof poll<boolean>>): Promise<void> {
  await poll(...condition);
}
