import type { Candidate } from './plan-batch.ts';

const MAX_NAMED = 20;

/** The recovered events whose commits also wrote rows that no event brings back, by the name of their writer. */
export type LostWrites = Record<string, { from: string; to: string; ids: string[] }>;

export function addLostWrites(before: LostWrites | undefined, taken: Candidate[]): LostWrites {
  const lost = { ...before };
  for (const { event, implied } of taken)
    for (const writer of implied.lostWrites ?? []) {
      const { time, correlationid } = event;
      const { from, to, ids } = lost[writer] ?? { from: time, to: time, ids: [] };
      lost[writer] = {
        from: time < from ? time : from,
        to: time > to ? time : to,
        // One id more than is named shows that there are others.
        ids: [...new Set([...ids, correlationid])].slice(0, MAX_NAMED + 1),
      };
    }
  return lost;
}

export function describeLostWrites({ from, to, ids }: LostWrites[string]): string {
  const named = ids.slice(0, MAX_NAMED).join(', ') + (ids.length > MAX_NAMED ? ' and others' : '');
  return `The log has its answers from ${from} to ${to}, but what it wrote to the tables with them is lost (for ${named}). Numbers that it drew from a sequence or a counter will be drawn again.`;
}
