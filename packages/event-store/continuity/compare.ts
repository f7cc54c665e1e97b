import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { logErrors, type Log, type LogRecord, type PartitionEnds } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { sourceOf, topicOf } from '@tradewind/messages/names.ts';
import { horizonLevel } from '../horizon.ts';
import type { EventStore } from '../port.ts';
import type { Checkpoint, Mark } from './checkpoint.ts';

/** A service's store, and the log that has its topic. */
export interface StoreAndLog {
  service: string;
  store: Pick<EventStore, 'findEventIds'> & Partial<Pick<EventStore, 'findLevels'>>;
  log: Pick<Log, 'ends' | 'read'>;
}

/** Says whether the store or the log lacks events that the other has. `detail` names an example, by ids only. */
export interface Mismatch {
  type: 'store-behind-log' | 'log-behind-store';
  detail: string;
  /** Set if a recovery holds the service. */
  isRecovering?: true;
}

export type Comparison = Mismatch | { type: 'agreement'; marks: Mark[] };

/** How many records at the end of each partition a comparison looks up in the store. */
const TAIL = 32;
const PAGE = 1_000;
/**
 * The most records that are read after a partition's checkpoint. If a restore lost events, the first of them was
 * published within seconds of the restored checkpoint, however old that is.
 */
const MAX_SCANNED = 20_000;
/** This many partitions are read at once, so that the memory of a check does not grow with their number. */
const WIDTH = 4;
/** Versions are 32-bit integers. */
const MAX_VERSION = 2 ** 31 - 1;

/** Whether a record claims a place in a stream of this service. Derived events and those of other writers do not. */
export function isEventOf(service: string, { source, subject, streamversion = 0 }: Envelope): boolean {
  const isVersion = Number.isInteger(streamversion) && streamversion > 0 && streamversion <= MAX_VERSION;
  return source === sourceOf(service) && isVersion && typeof subject === 'string' && !subject.includes('\0');
}

/**
 * Compares a store with its topic, by event ids. The log must still have the records that the checkpoint names, and the
 * store must have the last events of each partition.
 * @param thorough also looks up the records between the checkpoint and the last ones. That finds events that the store
 *   lost before it stored newer ones.
 * @throws CodedError of the store or the log
 */
export async function compare(both: StoreAndLog, checkpoint: Checkpoint, thorough: boolean): Promise<Comparison> {
  const topic = topicOf(both.service);
  if (checkpoint.recovering)
    return { type: 'store-behind-log', detail: 'a recovery has begun, and has not ended', isRecovering: true };
  const partitions = await listPartitions(both);
  const gone = checkpoint.marks?.find((mark) => !partitions.some(({ partition }) => partition === mark.partition));
  if (gone) return { type: 'log-behind-store', detail: `the log has no partition ${topic}/${gone.partition}` };
  const results = await mapInBatches(partitions, WIDTH, (ends) => comparePartition(both, ends, checkpoint, thorough));
  const marks = results.flatMap((each) => (each.type === 'agreement' ? each.marks : []));
  return results.find(({ type }) => type !== 'agreement') ?? { type: 'agreement', marks };
}

/** Returns those of these records that the log no longer has. */
export async function findLostMarks(both: StoreAndLog, marks: Mark[]): Promise<Mark[]> {
  const partitions = marks.length > 0 ? await listPartitions(both) : [];
  const lost = marks.map(async (mark) => {
    const ends = partitions.find(({ partition }) => partition === mark.partition);
    return !ends || (await findLost(both, ends, mark, true)) ? [mark] : [];
  });
  return (await Promise.all(lost)).flat();
}

/** Returns the position and id of the last record of each partition, without comparing anything. */
export async function markEnds(both: Omit<StoreAndLog, 'store'>): Promise<Mark[]> {
  const lasts = await mapInBatches(await listPartitions(both), WIDTH, async ({ partition, first, next }) =>
    (await readRange(both, partition, Math.max(first, next - TAIL), next)).slice(-1).map(toMark),
  );
  return lasts.flat();
}

/** Returns a mismatch if the store lacks one of these events. Envelopes that are not the service's own are ignored. */
export async function findMissing(
  { service, store }: Omit<StoreAndLog, 'log'>,
  envelopes: Envelope[],
): Promise<Mismatch | undefined> {
  const events = envelopes.filter((envelope) => isEventOf(service, envelope));
  if (events.length === 0) return undefined;
  const ids = await store.findEventIds(
    events.map((each) => ({ stream: each.subject, version: each.streamversion ?? 0 })),
  );
  const absent = events.filter(({ id }, at) => ids[at] !== id);
  // A late duplicate in the log may be of an event that has expired.
  const { before = 0 } =
    absent.length > 0 && store.findLevels ? (await horizonLevel.read({ findLevels: store.findLevels })).data : {};
  const missing = absent.find(({ time }) => !(Date.parse(time) < before));
  if (!missing) return undefined;
  const detail = `the database lacks the event ${missing.id}, version ${missing.streamversion} of ${missing.subject}`;
  return { type: 'store-behind-log', detail };
}

async function listPartitions({ service, log }: Omit<StoreAndLog, 'store'>): Promise<PartitionEnds[]> {
  try {
    return await log.ends(topicOf(service));
  } catch (error) {
    if (logErrors.is(error, 'topic-unknown')) return [];
    throw error;
  }
}

async function comparePartition(
  both: StoreAndLog,
  ends: PartitionEnds,
  { marks }: Checkpoint,
  thorough: boolean,
): Promise<Comparison> {
  const mark = marks?.find(({ partition }) => partition === ends.partition);
  const lost = mark && (await findLost(both, ends, mark, thorough));
  if (lost) return lost;
  const unseen = { ...ends, first: Math.max(ends.first, mark ? mark.offset + 1 : 0) };
  // Without a checkpoint, nothing says where lost events could begin, so more of the last records are checked instead.
  const tail = await readTail(both, unseen, marks ? TAIL : PAGE);
  const missing = await findGap(both, unseen, tail, thorough && marks !== undefined);
  return missing ?? { type: 'agreement', marks: [mark ?? [], tail.map(toMark)].flat().slice(-1) };
}

/** Finds an event that the store lacks: among the last records of a range, and with `scans` also in those before. */
async function findGap(both: StoreAndLog, range: PartitionEnds, tail: LogRecord[], scans: boolean) {
  const missing = await findMissing(both, envelopesOf(tail));
  return missing ?? (scans && tail[0] ? scan(both, { ...range, next: tail[0].offset }) : undefined);
}

/** Returns a mismatch if the log has lost the record that the checkpoint names. Removal by retention is no loss. */
async function findLost(
  { service, log }: StoreAndLog,
  { partition, first, next }: PartitionEnds,
  { offset, id }: Mark,
  thorough: boolean,
): Promise<Mismatch | undefined> {
  if (offset < first || (offset === next - 1 && !thorough)) return undefined;
  const topic = topicOf(service);
  if (offset < next) {
    const [record] = await log.read(topic, partition, offset, 1);
    if (record?.offset !== offset || record.envelope.id === id) return undefined;
  }
  return { type: 'log-behind-store', detail: `the log no longer has ${id} at ${topic}/${partition}@${offset}` };
}

/** Reads the last records of a range, and goes further back while none of them is an event of the service. */
async function readTail(both: StoreAndLog, range: PartitionEnds, length: number): Promise<LogRecord[]> {
  const from = Math.max(range.first, range.next - length);
  const records = await readRange(both, range.partition, from, range.next);
  const isEnough = from === range.first || length >= MAX_SCANNED;
  if (isEnough || records.some(({ envelope }) => isEventOf(both.service, envelope))) return records;
  return readTail(both, range, Math.min(8 * length, MAX_SCANNED));
}

async function scan(both: StoreAndLog, { partition, first, next }: PartitionEnds): Promise<Mismatch | undefined> {
  for (let from = first; from < Math.min(next, first + MAX_SCANNED); from += PAGE) {
    const records = await readRange(both, partition, from, Math.min(next, from + PAGE));
    const missing = await findMissing(both, envelopesOf(records));
    if (missing) return missing;
  }
  return undefined;
}

/** Reads the records from one offset to before another, without their data. The log ends a read early if its records are large. */
async function readRange(
  { service, log }: Omit<StoreAndLog, 'store'>,
  partition: number,
  from: number,
  before: number,
): Promise<LogRecord[]> {
  const records: LogRecord[] = [];
  for (let at = from; at < before;) {
    const page = await log.read(topicOf(service), partition, at, Math.min(PAGE, before - at));
    records.push(...page.filter(({ offset }) => offset < before).map(withoutData));
    at = (page.at(-1)?.offset ?? before) + 1;
  }
  return records;
}

function withoutData(record: LogRecord): LogRecord {
  return { ...record, envelope: { ...record.envelope, data: null } };
}

function envelopesOf(records: LogRecord[]): Envelope[] {
  return records.map(({ envelope }) => envelope);
}

function toMark({ partition, offset, envelope: { id } }: LogRecord): Mark {
  return { partition, offset, id };
}
