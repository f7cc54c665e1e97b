import { crc32c } from '@platformatic/wasm-utils';
import type { RawKafkaRecord } from './broker-connection.ts';
import { decompress } from './compression.ts';
import { ProtocolReader } from './protocol-reader.ts';

/** The flag bits of a record batch's attributes. */
const LOG_APPEND_TIME = 0b1000;
const TRANSACTIONAL = 0b10000;
const CONTROL = 0b100000;
/** The version of the batch format since Kafka 0.11. */
const MAGIC = 2;
/** The size of a batch's first offset and length fields, which the length itself does not include. */
const PREFIX_BYTES = 12;
/** The number of bytes between the length field and the data that the checksum covers. */
const BEFORE_CHECKSUM_BYTES = 9;

/** The byte positions of a batch's attributes and producer id, counted from the end of the prefix. */
const [ATTRIBUTES_AT, PRODUCER_AT] = [9, 31];

/** An aborted transaction. Brokers list these only for a fetch of committed records. */
export interface AbortedTransaction {
  producer: number;
  first: number;
}

export interface RecordBatches {
  records: RawKafkaRecord[];
  /** The offset after the last complete batch, also if that holds only control records. Undefined without a complete batch. */
  next: number | undefined;
}

/**
 * Decodes the records of a partition. Brokers may cut off the last batch. A batch that cannot be decoded becomes one
 * unreadable record at its last offset.
 * @param aborted transactions whose records are left out.
 */
export function decodeRecordBatches(data: Buffer, aborted: AbortedTransaction[] = []): RecordBatches {
  const unfinished = new Set(aborted);
  const reader = new ProtocolReader(data);
  const records: RawKafkaRecord[] = [];
  let next: number | undefined;
  while (reader.remaining > PREFIX_BYTES) {
    const first = reader.int64();
    const length = reader.int32();
    if (length > reader.remaining) break;
    const bytes = reader.take(length);
    const batch = decodeBatch(first, bytes);
    if (!isAborted(unfinished, batch.last, bytes)) for (const record of batch.records) records.push(record);
    next = batch.last + 1;
  }
  return { records, next };
}

/** Whether a batch belongs to an aborted transaction. The transaction's marker removes it from `unfinished`. */
function isAborted(unfinished: Set<AbortedTransaction>, last: number, batch: Buffer): boolean {
  if (unfinished.size === 0 || batch.length < PRODUCER_AT + 8) return false;
  const attributes = batch.readInt16BE(ATTRIBUTES_AT);
  if (!(attributes & TRANSACTIONAL)) return false;
  const producer = Number(batch.readBigInt64BE(PRODUCER_AT));
  for (const each of unfinished) {
    if (each.producer !== producer || each.first > last) continue;
    if (attributes & CONTROL) unfinished.delete(each);
    return true;
  }
  return false;
}

function decodeBatch(first: number, data: Buffer): { last: number; records: RawKafkaRecord[] } {
  const reader = new ProtocolReader(data);
  reader.int32(); // Skip the partition leader's epoch.
  const magic = reader.int8();
  if (magic !== MAGIC) return unreadable(first, `its format ${magic} is older than Kafka 0.11`);
  const checksum = reader.int32() >>> 0;
  const attributes = reader.int16();
  const last = first + reader.int32();
  if (crc32c(data.subarray(BEFORE_CHECKSUM_BYTES)) !== checksum) return unreadable(last, 'its checksum is wrong');
  if (attributes & CONTROL) return { last, records: [] };
  const [begin, latest] = [reader.int64(), reader.int64()];
  reader.take(14); // Skip the producer's id, epoch and sequence.
  const count = reader.int32();
  if (count === 0) return { last, records: [] };
  try {
    const packed = new ProtocolReader(decompress(attributes, reader.take(reader.remaining)));
    const appended = attributes & LOG_APPEND_TIME ? latest : undefined;
    return { last, records: Array.from({ length: count }, () => decodeRecord(packed, { first, begin, appended })) };
  } catch (error) {
    return unreadable(last, error instanceof Error ? error.message : String(error), latest);
  }
}

interface BatchTimes {
  first: number;
  begin: number;
  appended: number | undefined;
}

function decodeRecord(batch: ProtocolReader, { first, begin, appended }: BatchTimes): RawKafkaRecord {
  const reader = new ProtocolReader(batch.take(batch.varint()));
  reader.int8(); // Skip the record's attributes, which are unused.
  const at = begin + reader.varint();
  const offset = first + reader.varint();
  const key = reader.bytes(reader.varint()) ?? null;
  const record: RawKafkaRecord = { offset, at: appended ?? at, key, value: reader.bytes(reader.varint()) ?? null };
  if (reader.remaining > 1) record.headers = reader.take(reader.remaining);
  return record;
}

function unreadable(last: number, fault: string, at = 0): { last: number; records: RawKafkaRecord[] } {
  return { last, records: [{ offset: last, at, key: null, value: null, fault }] };
}
