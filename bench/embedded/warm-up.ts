/** V8 and the JVM go on optimising for several thousand requests, and the rate stands still for a while in between. */
const LEAST_ROUNDS = 6;
const MOST_ROUNDS = 18;
/** The rate is steady when this many rounds in a row have not beaten the best before them by `STILL_RISING`. */
const STEADY_ROUNDS = 3;
const STILL_RISING = 1.05;

/** Whether the last rounds of a warm-up are no faster than those before them. */
export function isSteady(rates: number[]): boolean {
  if (rates.length < LEAST_ROUNDS) return false;
  return Math.max(...rates.slice(-STEADY_ROUNDS)) <= STILL_RISING * Math.max(...rates.slice(0, -STEADY_ROUNDS));
}

/** Repeats a round of full load until its rate is steady. @param round resolves with its rate */
export async function warmUp(
  round: () => Promise<number>,
  { isShort, say }: { isShort: boolean; say(line: string): void },
): Promise<void> {
  const rates: number[] = [];
  while (rates.length < (isShort ? 1 : MOST_ROUNDS) && !isSteady(rates)) {
    rates.push(await round());
    say(`warming up: ${rates.at(-1)?.toFixed(0)}/s`);
  }
}
