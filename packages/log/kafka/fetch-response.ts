import type { FetchedPartition, FetchResponse } from './broker-connection.ts';
import { errorCodeOf } from './error-codes.ts';
import { ProtocolReader } from './protocol-reader.ts';
import { decodeRecordBatches } from './record-batch.ts';

/** The version of the Fetch request. Both clients can send it, so one decoder serves both. */
export const FETCH_VERSION = 11;

/**
 * Decodes a fetch response. The clients' own decoders hide the offsets of control records, and reject a whole response
 * for one batch that they cannot decode.
 */
export function decodeFetchResponse(data: Buffer): FetchResponse {
  const reader = new ProtocolReader(data);
  reader.skip(4); // Skip the throttle time.
  const ofSession = { error: errorCodeOf(reader.int16()), sessionId: reader.int32() };
  const decodePartition = (topic: string): FetchedPartition => {
    const [partition, error, end] = [reader.int32(), errorCodeOf(reader.int16()), reader.int64()];
    reader.skip(16); // Skip the last stable offset and the first offset.
    const aborted = reader.array(() => ({ producer: reader.int64(), first: reader.int64() }));
    reader.int32(); // Skip the preferred read replica.
    return { topic, partition, error, end, ...decodeRecordBatches(reader.bytes() ?? Buffer.alloc(0), aborted) };
  };
  const topics = reader.array(() => {
    const topic = reader.string();
    return reader.array(() => decodePartition(topic));
  });
  return { ...ofSession, partitions: topics.flat() };
}
