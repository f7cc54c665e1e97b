import { NOTICE_PREFIX } from '@tradewind/core/retention/notice.ts';
import { PLACEHOLDER_STREAMS } from '@tradewind/core/tenants/deletion-events.ts';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { findSpentCommands } from './causes.ts';
import { releaseClosedAggregates } from './closed-aggregates.ts';
import { findEndedSagas, findNeverStarted, sagasEndedBy } from './ended-sagas.ts';
import { findEndedSchedules } from './ended-schedules.ts';
import type { Pass, Keeper } from './job.ts';
import { removeReceipts, removeStreams, doom, type Doomed } from './remove.ts';
import { removeSideStreams, idsOfSideStreams } from './side-streams.ts';

/**
 * Deletes what some old events of a store have ended. Receipts go first, which the horizon makes safe. Then a saga goes, and leaves
 * the tombstone by which the ledger knows why its workers' streams go last.
 * @param notePending stores the ids whose workers' streams are about to go, in case the job is killed.
 */
export async function expireEvents(
  pass: Pass,
  keeper: Keeper,
  events: Envelope[],
  notePending: (ids: string[]) => Promise<void>,
): Promise<void> {
  const sagas = await findEndedSagas(pass, keeper, sagasEndedBy(events));
  const commands = sagas.flatMap((each) => each.commands);
  for (const each of pass.keepers)
    await removeReceipts(
      each,
      commands.flatMap(({ service = each.service, id }) => (service === each.service ? id : [])),
    );
  await removeReceipts(keeper, await findSpentCommands(pass, events));
  const aggregates = await releaseClosedAggregates(pass, keeper, events);
  const pending = [...sagas.map(({ id }) => id), ...aggregates.map(({ key }) => key)];
  if (pending.length > 0) await notePending(pending);
  keeper.counts.sagas += await removeStreams(
    pass,
    keeper,
    sagas.flatMap(({ doomed }) => doomed ?? []),
    true,
  );
  keeper.counts.aggregates += await removeStreams(pass, keeper, aggregates, true);
  await removeSideStreams(pass, pass.keepers, pending);
  await removeSideStreams(
    pass,
    [keeper],
    idsOfSideStreams(keeper, events).filter((id) => !pending.includes(id)),
  );
  for (const find of [findEndedSchedules, findNeverStarted, findCutNotices])
    keeper.counts.otherStreams += await removeStreams(pass, keeper, await find(pass, keeper, events), false);
}

/**
 * Counts the sagas and aggregates that `expireEvents` would delete.
 * @param counted the streams of the families that are counted, since each member leads to all of them.
 */
export async function countExpiring(
  pass: Pass,
  keeper: Keeper,
  events: Envelope[],
  counted: Set<string | undefined>,
): Promise<void> {
  for (const { doomed, kin } of await findEndedSagas(pass, keeper, sagasEndedBy(events))) {
    if (!counted.has(doomed?.stream)) keeper.counts.sagas += 1;
    if (kin.length > 0) counted.add(doomed?.stream);
  }
  keeper.counts.aggregates += (await releaseClosedAggregates(pass, keeper, events)).length;
}

/** Finds notices, and the placeholders of deleted tenants' events. The last notices of an idle service stay in its topic, and so in its store. */
async function findCutNotices(_: Pass, { store }: Keeper, events: Envelope[]): Promise<Doomed[]> {
  const notices = events
    .filter(({ subject }) => subject.startsWith(NOTICE_PREFIX) || subject.startsWith(PLACEHOLDER_STREAMS))
    .map(doom);
  const isCut =
    notices.length > 0 && (await store.lastPositionOf(notices)) <= (await horizonLevel.read(store)).data.position;
  return isCut ? notices : [];
}
