import { toRefundId } from '@tradewind/contracts/ids.ts';
import { part, type PartContext } from 'tradewind';
import { CodedError } from 'tradewind/messages/errors.ts';
import type { Notification } from '../domain/notification.ts';
import { toUnsentWrites } from '../unsent-writes.ts';
import { storedRows } from './port.ts';
import type { RowKey, StoredRow } from './postgres/rows.ts';

/** The level whose data is the key of the last row that has its event. */
const PROGRESS = 'stored-rows';
const ROWS_A_COMMIT = 200;
const RETRY_AFTER_MS = 5_000;

/** Gives each row that an earlier release has stored its event, newest first, in the background. It sends nothing. */
export const storedRowsImport = part({
  uses: [storedRows],
  create: (context) => ({
    start() {
      const stopping = new AbortController();
      const importing = importAll(context, stopping.signal);
      return [{ stop: () => (stopping.abort(), importing) }];
    },
  }),
});

async function importAll(context: PartContext, signal: AbortSignal): Promise<void> {
  const { clock, logger } = context.runtime;
  while (!signal.aborted)
    try {
      if ((await importPage(context)) === 0) return;
    } catch (err) {
      // A conflict only means that another process is importing too.
      const level = err instanceof CodedError && err.code === 'stream-conflict' ? 'info' : 'warn';
      logger[level]({ err }, 'the import of stored notifications goes on later');
      await clock.sleep(RETRY_AFTER_MS, signal);
    }
}

/**
 * Commits the events of a page with the progress, so that each row is imported once, by one process.
 * @returns the number of rows
 */
async function importPage(context: PartContext): Promise<number> {
  const [progress] = await context.store.findLevels([PROGRESS]);
  const rows = await context.use(storedRows).page(progress?.data as RowKey | undefined, ROWS_A_COMMIT);
  const last = rows.at(-1);
  if (!last) return 0;
  const data: RowKey = { at: last.at, orderId: last.orderId, kind: last.kind };
  const levels = [{ name: PROGRESS, expected: progress?.revision ?? 0, data }];
  await context.store.append(toUnsentWrites(context, rows.map(toNotification)), { levels });
  return rows.length;
}

function toNotification(row: StoredRow): Notification {
  const [kind, refund] = row.kind.split('~') as [Notification['kind'], string?];
  const refundId = refund && { refundId: toRefundId(row.orderId, Number(refund)) };
  return { ...row, kind, ...refundId, at: new Date(row.at).toISOString() };
}
