import { findExpiredIds, type FindTombstones } from '@tradewind/core/retention/expires-with.ts';
import type { LoadedStream } from '@tradewind/event-store/port.ts';
import { loadEach } from '@tradewind/event-store/stream-pages.ts';
import { withoutData, type Envelope } from '@tradewind/messages/envelope.ts';
import { findSpentCommands } from './causes.ts';
import type { Keeper, Pass } from './job.ts';
import { removeStreams, removeReceipts, doom, type Doomed } from './remove.ts';
import { isStillFolded } from './removed-parts.ts';

const IDS_AT_ONCE = 100;

/** Returns the prefixes of the streams that a service keeps for the id of a saga or an aggregate: its workers' and its answers. */
function prefixesOf({ declared, givenUp }: Keeper): string[] {
  const workers = declared.parts.flatMap(({ kind, storedAs }) => (kind === 'worker' ? storedAs : []));
  return ['answers', ...workers, ...givenUp].map((name) => `${name}:`);
}

/** Returns the ids that those of these events are for which are in such streams. */
export function idsOfSideStreams(keeper: Keeper, events: Envelope[]): string[] {
  const prefixes = prefixesOf(keeper);
  return events.flatMap(({ subject, partitionkey: id }) =>
    prefixes.some((prefix) => subject === prefix + id) ? id : [],
  );
}

/** Deletes the old streams that some services keep for these ids, if a saga or an aggregate with such an id has expired. */
export async function removeSideStreams(pass: Pass, keepers: Keeper[], ids: string[]): Promise<void> {
  const kinds = pass.keepers.flatMap(({ service, declared }) =>
    declared.parts.flatMap(({ expires, storedAs: name = '' }) => (expires ? { service, name } : [])),
  );
  const find: FindTombstones = async (service, streams) =>
    (await pass.keepers.find((each) => each.service === service)?.store.findTombstones(streams)) ?? [];
  const abandoned = pass.keepers.flatMap(({ service, givenUp }) => givenUp.map((name) => ({ service, name })));
  const declaredIds = await findExpiredIds(find, kinds, ids);
  const expired = [...new Set([...declaredIds, ...(await findExpiredIds(find, abandoned, ids))])];
  for (const keeper of keepers) {
    const doomed: Doomed[] = [];
    for (let at = 0; at < expired.length; at += IDS_AT_ONCE)
      doomed.push(...(await release(pass, keeper, expired.slice(at, at + IDS_AT_ONCE), declaredIds)));
    keeper.counts.otherStreams += await removeStreams(pass, keeper, doomed, false);
  }
}

/** Deletes the receipts of the streams that can go, and returns those. Two sagas may have one id, and then share its streams. */
async function release(pass: Pass, keeper: Keeper, ids: string[], declaredIds: Set<string>): Promise<Doomed[]> {
  const streams = prefixesOf(keeper).flatMap((prefix) => ids.map((id) => prefix + id));
  const old: LoadedStream[] = [];
  for await (const each of loadEach(keeper.store, streams, withoutData))
    if (each.events.every(pass.isOld)) old.push(each);
  const spent = new Set(
    await findSpentCommands(
      pass,
      old.flatMap(({ events }) => events),
    ),
  );
  await removeReceipts(keeper, [...spent]);
  return old
    .filter(({ events }) => events.every(({ causationid }) => spent.has(causationid)))
    .filter(({ stream, events }) => {
      const hasDeclaredId = events.every(({ partitionkey: id }) => declaredIds.has(id));
      const isDeclared = hasDeclaredId && !keeper.givenUp.some((name) => stream.startsWith(`${name}:`));
      return isDeclared || !isStillFolded(pass, keeper, events, hasDeclaredId);
    })
    .flatMap(({ events }) => events.slice(-1).map(doom));
}
