import { outlivesEvents } from '@tradewind/core/retention/outlived.ts';
import { findCut } from '@tradewind/core/tables/projection/log-cut.ts';
import type { View } from '@tradewind/core/views/declared-view.ts';
import type { Intent } from '@tradewind/core/views/fold/changes.ts';
import { HistoryReader } from '@tradewind/core/views/rebuild/history-reader.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { AuditContext } from '../../audit.ts';
import type { StateTable } from '../../tables.ts';

/** Whether a view's rows cannot be computed any more: they outlive events that have expired, or another team has cut its topic. */
export async function lacksEvents({ fold }: View, { expiry, system, log }: AuditContext): Promise<boolean> {
  if (expiry?.hasBegun && outlivesEvents(fold.folds, system.services)) return true;
  const external = (system.external ?? []).map(({ service }) => topicOf(service));
  return (
    (await findCut(
      log,
      fold.topics.filter((topic) => external.includes(topic)),
    )) !== undefined
  );
}

/** Puts the events that retention has cut off these topics before their pages. */
export function withOlderEvents(
  pages: AsyncIterable<LogRecord[]>,
  topics: readonly string[],
  { expiry }: AuditContext,
): AsyncIterable<LogRecord[]> {
  return expiry ? new HistoryReader(expiry.history, topics).before(pages) : pages;
}

export function noteFolded({ stream, version, expired }: Intent, versions: StateTable<number>): void {
  versions.set(stream, version);
  for (const each of expired?.streams ?? []) if (versions.get(each)) versions.set(each, 0);
}
