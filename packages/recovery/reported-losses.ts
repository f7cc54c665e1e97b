import { createHash } from 'node:crypto';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { readMark, writeMark } from './mark.ts';
import type { Loss, RecoveryReport } from './report.ts';

/** The mark is written with each batch of a recovery, so it remembers no more losses than this. */
const MAX_REMEMBERED = 10_000;

/** Identifies a loss across runs. A loss whose detail has changed counts as a new one. */
export function digestOf({ kind, service, subject, detail }: Loss): string {
  const text = JSON.stringify([kind, service, subject, detail]);
  return createHash('sha256').update(text).digest('base64url').slice(0, 16);
}

/** Notes in a store's mark which losses a finished recovery lists, so that later runs can tell new ones from them. */
export async function noteReported(
  store: Pick<EventStore, 'findLevels' | 'append'>,
  { losses, counts }: RecoveryReport,
): Promise<void> {
  if (counts.losses === counts.reportedBefore) return;
  const stored = await readMark(store);
  // A report that is cut off does not show which of the earlier losses are gone.
  const earlier = counts.losses > losses.length ? (stored.mark.reported ?? []) : [];
  const reported = [...new Set([...earlier, ...losses.map(digestOf)])].slice(-MAX_REMEMBERED);
  await writeMark(store, stored, { ...stored.mark, reported });
}
