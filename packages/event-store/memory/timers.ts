import type { Timer, TimerCount, TimerPaths } from '../port.ts';

/** Groups timers by the value at a path in their data, and counts each group. The result is sorted by that value. */
export function countTimers(timers: Iterable<Timer>, { text: place, since }: TimerPaths): TimerCount[] {
  const counts = new Map<string, TimerCount>();
  for (const { dueAt, data } of timers) {
    const text = valueAt(data, place);
    if (text === undefined) continue;
    const count = counts.get(String(text)) ?? { text: String(text), timers: 0, since: Infinity };
    counts.set(count.text, {
      ...count,
      timers: count.timers + 1,
      since: Math.min(count.since, Number((since && valueAt(data, since)) ?? dueAt)),
    });
  }
  return [...counts.values()].sort((a, b) => (a.text < b.text ? -1 : 1));
}

/** Returns the value at a path in JSON data; undefined if it is missing or null. */
function valueAt(data: unknown, place: string[]): unknown {
  return (
    place.reduce<unknown>((value, key) => (value as Record<string, unknown> | null | undefined)?.[key], data) ??
    undefined
  );
}
