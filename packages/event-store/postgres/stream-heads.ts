import type { Version } from '../port.ts';
import type { PreparedAppend } from './prepare.ts';

/** Records the latest known version of each stream of an append, whether the append succeeded or conflicted. */
export function recordHeads(append: PreparedAppend, heads: Version[]): void {
  for (const [place, { stream }] of append.writes.entries()) append.heads.set(stream, heads[place] ?? 0);
}

/** Passes the stream versions that one append learned on to another that waited for it. */
export function shareHeads(from: PreparedAppend, to: PreparedAppend): void {
  for (const { stream } of to.writes) {
    const version = from.heads.get(stream);
    if (version !== undefined) to.heads.set(stream, Math.max(version, to.heads.get(stream) ?? 0));
  }
}

/**
 * Detects a conflict without asking the server. Streams only grow, so an append that expects a version below the known
 * head must conflict. An append with a response to store is still sent, since a used idempotency key takes precedence.
 */
export function findConflict({ writes, heads, response }: PreparedAppend): string | undefined {
  if (response !== undefined) return undefined;
  const conflicts = writes.filter(({ stream, expected }) => expected !== null && expected < (heads.get(stream) ?? 0));
  if (conflicts.length === 0) return undefined;
  return conflicts.map(({ stream, expected }) => `${stream} is past version ${expected}`).join('; ');
}
