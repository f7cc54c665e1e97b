import type { Differ } from './surfaces.ts';

/** Compares each pair of documents once, and equal documents not at all. Many documents are the same in several releases. */
export function withoutRepeats(differ: Differ): Differ {
  const known = new Map<string, ReturnType<Differ>>();
  return async (before, after) => {
    const [one, other] = [JSON.stringify(before), JSON.stringify(after)];
    if (one === other) return [];
    const findings = known.get(one + other) ?? differ(before, after);
    known.set(one + other, findings);
    return findings;
  };
}
