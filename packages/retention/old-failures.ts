import { receiptLevels } from '@tradewind/engine/commands/receipt-store.ts';
import { failureLevels } from '@tradewind/engine/dead-letters/failures.ts';
import { findCausesInUse, findSpentCommands } from './causes.ts';
import type { Keeper, Pass } from './job.ts';
import { removeReceipts } from './remove.ts';

const PAGE = 500;

/**
 * Deletes the old errors of commands, unless a stored saga has sent them. No event leads to a command that has never succeeded, so
 * its receipt, which has a copy of it, goes here too.
 */
export async function removeOldFailures(pass: Pass, keeper: Keeper): Promise<void> {
  const { store } = keeper;
  for (let after: string | undefined = ''; after !== undefined;) {
    const page: { key: string; data: { at: number } }[] = await failureLevels.list(store, after, PAGE);
    after = page[PAGE - 1]?.key;
    const old = page.flatMap(({ key, data }) => (data.at < pass.horizon ? { causationid: key } : []));
    if (old.length === 0) continue;
    const [inUse, spent] = [await findCausesInUse(pass, old), await findSpentCommands(pass, old)];
    const receipts = await receiptLevels.readAll(store, spent);
    await removeReceipts(
      keeper,
      spent.filter((_, at) => !receipts[at]?.data.answer),
    );
    const levels = old.flatMap(({ causationid: id }) => (inUse.has(id) ? [] : failureLevels.nameOf(id)));
    if (levels.length > 0) await store.remove({ streams: [], levels });
    await pass.rest();
  }
}
