import { createHash } from 'node:crypto';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { markLevel } from './mark.ts';
import type { Loss, RecoveryReport } from './report.ts';

/** The most losses that a store remembers as reported, since the list is rewritten with each batch of a recovery. */
const MAX_REMEMBERED = 10_000;

/** Identifies a loss across runs. A loss whose detail has changed counts as a new one. */
export function digestOf({ kind, service, subject, detail }: Loss): string {
  const text = JSON.stringify([kind, service, subject, detail]);
  return createHash('sha256').update(text).digest('base64url').slice(0, 16);
}

/** Stores which losses a finished recovery has reported, so that later runs can tell new losses from them. */
export async function noteReported(
  store: Pick<EventStore, 'findLevels' | 'append'>,
  { losses, counts }: RecoveryReport,
  isFull: boolean,
): Promise<void> {
  if (counts.losses === counts.reportedBefore) return;
  const stored = await markLevel.read(store);
  // A truncated list, and that of a short recovery, may lack earlier losses, so their digests are kept.
  const earlier = !isFull || counts.losses > losses.length ? (stored.data.reported ?? []) : [];
  const reported = [...new Set([...earlier, ...losses.map(digestOf)])].slice(-MAX_REMEMBERED);
  // Unlike `takeBack`, an ordinary append does not block a running service.
  await markLevel.write(store, stored.revision, { ...stored.data, reported });
}
