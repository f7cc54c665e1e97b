import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { Past } from './journal/history.ts';
import type { IdentifiedRow, IdentifiedRows } from './journal/identify-rows.ts';
import type { ImportOptions } from './options.ts';
import { withhold, type Plan } from './plan.ts';
import { addOutcome, type Outcome, type Report } from './report.ts';
import type { ImportRoute } from './route/route.ts';

export interface Handling {
  options: Pick<ImportOptions, 'concurrency' | 'resendUnknown'>;
  route: Pick<ImportRoute, 'keysKeptMs'>;
  rows: IdentifiedRows;
  plan: Plan;
  report: Report;
  /** Once this signal aborts, no further row is sent. The rows in flight still get their answers. */
  stopping?: AbortSignal;
}

export type HandleRow = (row: IdentifiedRow, past: Past | undefined) => Outcome | Promise<Outcome | undefined>;

/** Gives `handle` each row that is to be sent, those of one aggregate one after another, and counts all outcomes. */
export async function handleRows(
  { options, route, rows, plan, report, stopping }: Handling,
  handle: HandleRow,
  onCounted?: () => void,
): Promise<void> {
  const turns = new KeyedQueue();
  /** These aggregates have a row of unknown outcome. Their later rows are left, since the next run repeats that row. */
  const inDoubt = new Set<string>();
  const decide = (row: IdentifiedRow) => {
    const id = plan.ids.get(row.line) ?? row.id;
    const past = plan.pasts.get(id);
    const subjects = row.subject === undefined ? [] : [row.subject];
    return turns.run(subjects, async () => {
      const isLeft = stopping?.aborted || subjects.some((each) => inDoubt.has(each));
      const outcome =
        plan.withheld.get(row.line) ??
        withhold(past, Date.now(), route.keysKeptMs, options) ??
        (isLeft ? undefined : await handle({ ...row, id }, past));
      if (outcome?.type === 'unknown') for (const each of subjects) inDoubt.add(each);
      return outcome;
    });
  };
  const work = async () => {
    // All workers share one generator, which hands out its rows in order, and ends for all when one leaves the loop.
    for await (const row of rows) {
      if (stopping?.aborted) return;
      const outcome = 'reason' in row ? { type: 'refused' as const, reason: row.reason } : await decide(row);
      if (!outcome) continue;
      addOutcome(report, row.line, outcome);
      onCounted?.();
    }
  };
  await Promise.all(Array.from({ length: options.concurrency }, work));
}
