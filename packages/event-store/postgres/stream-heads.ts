import type { Version } from '../port.ts';
import type { PreparedAppend } from './prepare.ts';

/** Notes the versions that an append found its streams at, or left them at. */
export function recordHeads(append: PreparedAppend, heads: Version[]): void {
  for (const [place, { stream }] of append.writes.entries()) append.heads.set(stream, heads[place] ?? 0);
}

/** Passes on what an append learned of its streams to one that waited for it. */
export function shareHeads(from: PreparedAppend, to: PreparedAppend): void {
  for (const { stream } of to.writes) {
    const version = from.heads.get(stream);
    if (version !== undefined) to.heads.set(stream, Math.max(version, to.heads.get(stream) ?? 0));
  }
}

/**
 * Streams only grow: an append that expects a version below the known head conflicts, and the server need not be asked.
 * It is asked if the append has a response to keep, since a used idempotency key takes precedence.
 */
export function findConflict({ writes, heads, responses }: PreparedAppend): string | undefined {
  if (responses.length > 0) return undefined;
  const conflicts = writes.filter(({ stream, expected }) => expected !== null && expected < (heads.get(stream) ?? 0));
  if (conflicts.length === 0) return undefined;
  return conflicts.map(({ stream, expected }) => `${stream} is past version ${expected}`).join('; ');
}
