import { refillLevel } from '@tradewind/core/feed/refill-mark.ts';
import { readCheckpoint, type Checkpoint } from '@tradewind/event-store/continuity/checkpoint.ts';
import { findMissing } from '@tradewind/event-store/continuity/compare.ts';
import { suspicionOf } from '@tradewind/event-store/continuity/examine.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { findNewestTime } from '../log/by-time.ts';
import { endsOf, partitionPages, type Watch } from '../log/pages.ts';
import { hasTail } from '../log/tail.ts';
import { markLevel } from '../mark.ts';
import { MAX_LAG_MS } from '../short/scope.ts';
import { findOtherHistory, type HistoryFacts } from './judge-history.ts';
import type { Members } from './members.ts';
import { watchOf, type SystemRecoveryOptions } from './options.ts';
import { findNewReplacements } from './replacements.ts';

type Publisher = Members['publishers'][number];

/** This many records after a checkpoint are looked up in its database. */
const SAMPLE = 32;

/**
 * Refuses a database that has not written this log, such as a dump of another installation. It writes nothing, and reads a
 * whole topic only if that lacks events of its database.
 * @throws Error in one line
 */
export async function requireOneHistory(options: SystemRecoveryOptions, { publishers }: Members): Promise<void> {
  const all: HistoryFacts[] = [];
  for (const each of publishers) all.push(await gatherFacts(each, watchOf(options, 'survey', each.service)));
  const other = findOtherHistory(all, options.trustDatabase);
  if (!other) return;
  const { service, why } = other;
  throw new Error(
    `the database of ${service} seems to be of another installation or history, so nothing was changed: ${why}. ` +
      `Restore a backup of this installation, and recover again. Only if you are sure of this database, add --trust-database ${service}`,
  );
}

async function gatherFacts(publisher: Publisher, watch: Watch): Promise<HistoryFacts> {
  const { service, store, continuity } = publisher;
  const { checkpoint } = await readCheckpoint(store);
  const database = await continuity?.identify();
  const isUnproven = database !== undefined && (!checkpoint.marks || suspicionOf(checkpoint, database) === 'replaced');
  const lacksInLog = !(await hasTail(publisher)) && (await findNewestTime(store)) !== undefined;
  return {
    service,
    isUnproven,
    isWitness: Boolean(checkpoint.marks?.length) && (await findNewReplacements([publisher])).size === 0,
    isBeingRefilled: (await refillLevel.read(store)).data?.done === false,
    missedBeforeBackup: isUnproven ? await findMissedBeforeBackup(publisher, checkpoint) : undefined,
    ...(lacksInLog && { lackingTopic: await compareTopic(publisher, watch) }),
  };
}

/** A database had every record that its log had when its bookmark was taken. The margin allows for wrong clocks. */
async function findMissedBeforeBackup(publisher: Publisher, { marks, bookmark }: Checkpoint) {
  const { service, log } = publisher;
  if (!bookmark) return undefined;
  for (const { partition, first, next } of await endsOf(log, topicOf(service))) {
    const known = marks?.find((each) => each.partition === partition)?.offset ?? -1;
    const from = known >= first && known < next ? known + 1 : first;
    const records = from < next ? await log.read(topicOf(service), partition, from, SAMPLE) : [];
    const missed = await findUnstored(
      publisher,
      records.filter(({ at }) => at < bookmark.at - MAX_LAG_MS),
    );
    if (missed) return missed;
  }
  return undefined;
}

async function compareTopic(publisher: Publisher, watch: Watch): Promise<NonNullable<HistoryFacts['lackingTopic']>> {
  const { service, log } = publisher;
  const all = await endsOf(log, topicOf(service));
  const isBlank = all.every(({ next }) => next === 0);
  for (const ends of all)
    for await (const page of partitionPages(log, topicOf(service), ends, watch)) {
      const unstored = await findUnstored(publisher, page);
      if (unstored) return { isBlank, unstored };
    }
  return { isBlank };
}

/** Names one of these records that the database lacks, unless a person has accepted that. */
async function findUnstored(publisher: Publisher, records: LogRecord[]): Promise<string | undefined> {
  if (records.length === 0) return undefined;
  const { acceptedUntil = -Infinity } = (await markLevel.read(publisher.store)).data;
  const events = records.map(({ envelope }) => envelope).filter(({ time }) => Date.parse(time) > acceptedUntil);
  return (await findMissing(publisher, events))?.detail;
}
