import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import type { LogRecord } from '../port.ts';
import { partitionName, type TopicPartition } from '../group/store.ts';
import type { KafkaCluster } from './cluster.ts';
import { BrokerError } from './failure.ts';
import { EARLIEST, type FetchedPartition } from './broker-connection.ts';
import { listOffsets } from './positions.ts';
import { decodeRecord } from './record.ts';

const READ_CHANNEL = 'read';
/** A fetch asks for this much for each wanted record, so that a short read does not decode megabytes. */
const RECORD_BYTES = 2_000;

/** A partition, and how its records are decoded. Default: as envelopes. */
type ReadPartition = TopicPartition & { decode?: typeof decodeRecord };

/** Reads one partition outside of any group, from an offset or the first retained record. @throws CodedError */
export async function readPartition(
  cluster: KafkaCluster,
  of: ReadPartition,
  ...[from, limit, maxBytes = PAGE_BYTES]: [from: number, limit: number, maxBytes?: number | undefined]
): Promise<LogRecord[]> {
  await cluster.requirePartition(of);
  const records: LogRecord[] = [];
  const fetchBytes = Math.min(Math.ceil(maxBytes), limit * RECORD_BYTES);
  for (let at = from, bytes = 0, more = true; more && records.length < limit && bytes < maxBytes;) {
    const page = await cluster.retry(() => fetchPage(cluster, of, at, fetchBytes));
    bytes += page.bytes;
    records.push(...page.records);
    [at, more] = [page.next, page.more];
  }
  return records.slice(0, limit);
}

interface RecordPage {
  records: LogRecord[];
  bytes: number;
  next: number;
  more: boolean;
}

async function fetchPage(
  cluster: KafkaCluster,
  of: ReadPartition,
  from: number,
  maxBytes: number,
): Promise<RecordPage> {
  const wanted = [{ ...of, from, maxBytes }];
  const [answer] = await cluster.callLeaders(
    wanted,
    async (connection) => (await connection.fetch({ maxWaitMs: 0, maxBytes, wanted })).partitions,
    READ_CHANNEL,
  );
  if (answer?.error === 'OFFSET_OUT_OF_RANGE') {
    const first = (await listOffsets(cluster, [of], EARLIEST)).values().next().value ?? 0;
    return { records: [], bytes: 0, next: first, more: from < first };
  }
  if (!answer || answer.error !== 'NONE') {
    cluster.forgetTopic(of.topic);
    throw new BrokerError(answer ? answer.error : 'OTHER', partitionName(of));
  }
  return toRecordPage(of, answer, from);
}

function toRecordPage(
  { decode = decodeRecord, ...of }: ReadPartition,
  answer: FetchedPartition,
  from: number,
): RecordPage {
  const fresh = answer.records.filter(({ offset }) => offset >= from);
  const next = Math.max(from, answer.next ?? 0);
  const bytes = fresh.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
  return { records: fresh.map((each) => decode(of, each)), bytes, next, more: next > from && next < answer.end };
}
