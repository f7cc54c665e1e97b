import { failureLevels } from '@tradewind/core/commands/dead-letters/failures.ts';
import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import { lastSentLevels } from '@tradewind/core/reactions/runtime/chains.ts';
import { retentionProgress } from '@tradewind/core/retention/runtime/progress.ts';
import { findCausesInUse, findSpentCommands, senderOf } from './causes.ts';
import type { Keeper, Pass } from './job.ts';
import { removeReceipts } from './remove.ts';

/** Deletes the copies of data to which no stored event leads. */
export async function removeStrayCopies(pass: Pass, keeper: Keeper, whole = false): Promise<void> {
  await removeOldFailures(pass, keeper);
  await removeOldLinks(pass, keeper);
  if (whole) await emptyDeliveryReceipts(pass, keeper);
  const { revision, data } = await retentionProgress.read(keeper.store);
  const { hasStrayReceipts, ...progress } = data;
  if (whole || hasStrayReceipts) await removeReceiptsOfExpiredSagas(pass, keeper);
  if (hasStrayReceipts) await retentionProgress.write(keeper.store, revision, progress);
}

/** Reads all receipts. A restore brings back those of commands that caused no event, and only their saga had led to them. */
async function removeReceiptsOfExpiredSagas(pass: Pass, keeper: Keeper): Promise<void> {
  for await (const page of receiptLevels.pages(keeper.store)) {
    const sent = page.map(({ key: id }) => ({ id, stream: '', ...senderOf(pass, id) }));
    for (const [sender, own] of Map.groupBy(sent, (each) => each.keeper)) {
      const expired = new Set(await sender?.store.findTombstones(own.map(({ stream }) => stream)));
      await removeReceipts(
        keeper,
        own.flatMap(({ id, stream }) => (expired.has(stream) ? id : [])),
      );
    }
    await pass.rest();
  }
}

/**
 * Deletes the old errors of commands, unless a stored saga has sent them. No event leads to a command that has never succeeded, so
 * its receipt, which has a copy of it, goes here too.
 */
async function removeOldFailures(pass: Pass, keeper: Keeper): Promise<void> {
  const { store } = keeper;
  for await (const page of failureLevels.pages(store)) {
    const old = page.flatMap(({ key, data }) => (data.at < pass.horizon ? { causationid: key } : []));
    if (old.length === 0) continue;
    const [inUse, spent] = [await findCausesInUse(pass, old), await findSpentCommands(pass, old)];
    await removeReceipts(keeper, spent, ({ answer }) => !answer);
    const levels = old.flatMap(({ causationid: id }) => (inUse.has(id) ? [] : failureLevels.nameOf(id)));
    if (levels.length > 0) await store.remove({ streams: [], levels });
    await pass.rest();
  }
}

/** Forgets the last command that a reaction has sent for a stream, once no later one would wait for it. */
async function removeOldLinks(pass: Pass, { store }: Keeper): Promise<void> {
  for await (const page of lastSentLevels.pages(store)) {
    const levels = page.flatMap(({ key, data }) =>
      Date.parse(data.time) < pass.horizon ? lastSentLevels.nameOf(key) : [],
    );
    if (levels.length === 0) continue;
    await store.remove({ streams: [], levels });
    await pass.rest();
  }
}

/**
 * Takes the copies of events out of all receipts of webhooks and sources, of which only the existence counts. Release 0.6.0 has
 * left such copies of the aggregates that it deleted, and no event leads to them any more.
 */
async function emptyDeliveryReceipts(pass: Pass, { store }: Keeper): Promise<void> {
  for (const prefix of ['source:', 'webhook:'])
    for await (const page of receiptLevels.pages(store, prefix)) {
      const levels = page.flatMap(({ key, revision, data: { answer } }) =>
        answer?.outcome === 'events' && !answer.place
          ? receiptLevels.toChange(revision, { answer: { outcome: 'done' } }, key)
          : [],
      );
      if (levels.length > 0) await store.append([], { levels });
      await pass.rest();
    }
}
