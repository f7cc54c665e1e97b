import type { BrokerResponse, CommittedOffset, EncodedRequest } from './broker-connection.ts';
import type { KafkaCluster } from './cluster.ts';
import { errorCodeOf } from './error-codes.ts';
import { unsignedVarint } from './group-description.ts';
import { requireGroupSuccess } from './positions.ts';
import { ProtocolReader } from './protocol-reader.ts';

type ShareOffsets = BrokerResponse & { offsets: (CommittedOffset & BrokerResponse)[] };

const DESCRIBE_SHARE_GROUP_OFFSETS = 90;
const UUID_BYTES = 16;
const [NO_TAGS, ALL_TOPICS] = [0, 0];

/**
 * Reads the offsets from which a share group still needs records. Such a group commits none. Does not retry.
 * @returns undefined if the broker does not tell them.
 */
export async function fetchShareOffsets(cluster: KafkaCluster, group: string): Promise<CommittedOffset[] | undefined> {
  const answer = await cluster.callCoordinator(group, async (connection) => {
    const version = [1, 0].find((each) => connection.supports(DESCRIBE_SHARE_GROUP_OFFSETS, each));
    return version === undefined ? undefined : connection.send(describeShareOffsets(group, version));
  });
  if (!answer || answer.error === 'UNSUPPORTED_VERSION') return undefined;
  return requireGroupSuccess(cluster, group, answer).offsets.map((each) => requireGroupSuccess(cluster, group, each));
}

/** Builds a DescribeShareGroupOffsets request for one group. Version 1 also tells the lag. */
function describeShareOffsets(group: string, apiVersion: number): EncodedRequest<ShareOffsets> {
  const name = Buffer.from(group);
  const body = Buffer.from([NO_TAGS, 2, ...unsignedVarint(name.length + 1), ...name, ALL_TOPICS, NO_TAGS, NO_TAGS]);
  return { apiKey: DESCRIBE_SHARE_GROUP_OFFSETS, apiVersion, body, decode: (data) => decode(data, apiVersion) };
}

function decode(data: Buffer, version: number): ShareOffsets {
  const reader = new ProtocolReader(data);
  reader.skipTaggedFields(); // Skip the header's tagged fields.
  reader.int32(); // Skip the throttle time.
  reader.unsignedVarint(); // Skip the number of groups.
  reader.compactString(); // Skip the group's name.
  const topics = reader.compactArray(() => {
    const topic = reader.compactString();
    reader.skip(UUID_BYTES);
    const partitions = reader.compactArray(() => ({ topic, ...decodePartition(reader, version) }));
    reader.skipTaggedFields();
    return partitions;
  });
  return { offsets: topics.flat(), error: errorCodeOf(reader.int16()) };
}

function decodePartition(reader: ProtocolReader, version: number) {
  // The offset is -1 until the group has begun in a partition, and it may then begin at the first record.
  const [partition, start] = [reader.int32(), Math.max(0, reader.int64())];
  reader.int32(); // Skip the leader's epoch.
  // The stored offset stays before the last acknowledged records, so only the lag shows that a group has caught up.
  const next = version > 0 && reader.int64() === 0 ? Infinity : start;
  const error = errorCodeOf(reader.int16());
  reader.compactString(); // Skip the error's message.
  reader.skipTaggedFields();
  return { partition, next, error };
}
