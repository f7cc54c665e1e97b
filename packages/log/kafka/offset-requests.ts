import { LATEST, type EncodedRequest } from './broker-connection.ts';
import { unsignedVarint } from './group-description.ts';
import { ProtocolReader } from './protocol-reader.ts';

/**
 * Offsets by topic, in arrays whose index is the partition. A partition without an offset is a hole. Thousands of
 * partitions are read and compared in this form without an object for each.
 */
export type TopicOffsets = Map<string, number[]>;

const LIST_OFFSETS = 2;
const OFFSET_FETCH = 9;
const CLIENT_REPLICA_ID = -1;
const NO_ERROR = 0;
const NO_TAGS = 0;
const ALL_TOPICS = 0;

/**
 * Builds a ListOffsets request, version 3, for the ends of partitions. Its result leaves out each partition that the
 * broker answers with an error.
 * @param wanted the partitions of each topic that the broker leads
 */
export function listEndOffsets(wanted: ReadonlyMap<string, readonly number[]>): EncodedRequest<TopicOffsets> {
  const head = Buffer.alloc(9); // The isolation level at byte 4 stays 0, which is `read-uncommitted`.
  head.writeInt32BE(CLIENT_REPLICA_ID);
  head.writeInt32BE(wanted.size, 5);
  const topics = [...wanted].map(([topic, partitions]) => {
    const body = Buffer.alloc(6 + Buffer.byteLength(topic) + 12 * partitions.length);
    let at = body.writeInt16BE(Buffer.byteLength(topic));
    at = body.writeInt32BE(partitions.length, at + body.write(topic, at));
    // The time has 64 bits, and both halves of -1 are -1.
    for (const partition of partitions)
      for (const word of [partition, LATEST, LATEST]) at = body.writeInt32BE(word, at);
    return body;
  });
  return { apiKey: LIST_OFFSETS, apiVersion: 3, body: Buffer.concat([head, ...topics]), decode: decodeEnds };
}

function decodeEnds(data: Buffer): TopicOffsets {
  const reader = new ProtocolReader(data);
  reader.int32(); // Skip the throttle time.
  return new Map(
    reader.array(() => {
      const topic = reader.string();
      const offsets: number[] = [];
      for (let left = reader.int32(); left > 0; left -= 1) {
        const partition = reader.int32();
        const error = reader.int16();
        reader.skip(8); // Skip the timestamp.
        const offset = reader.int64();
        if (error === NO_ERROR) offsets[partition] = offset;
      }
      return [topic, offsets];
    }),
  );
}

/**
 * Builds an OffsetFetch request, version 8, the first that takes several groups. Its result leaves out each group that
 * the broker answers with an error.
 */
export function fetchOffsetsOfGroups(groups: readonly string[]): EncodedRequest<Map<string, TopicOffsets>> {
  const entries = groups.flatMap((group) => {
    const name = Buffer.from(group);
    return [...unsignedVarint(name.length + 1), ...name, ALL_TOPICS, NO_TAGS];
  });
  // The body is the header's tagged fields, the groups, no waiting for transactions, and the request's tagged fields.
  const body = Buffer.from([NO_TAGS, ...unsignedVarint(groups.length + 1), ...entries, 0, NO_TAGS]);
  return { apiKey: OFFSET_FETCH, apiVersion: 8, body, decode: decodeGroups };
}

function decodeGroups(data: Buffer): Map<string, TopicOffsets> {
  const reader = new ProtocolReader(data);
  reader.skipTaggedFields(); // Skip the header's tagged fields.
  reader.int32(); // Skip the throttle time.
  const groups = reader.compactArray(() => {
    const group = reader.compactString();
    const topics = reader.compactArray(() => decodeCommittedTopic(reader));
    const error = reader.int16();
    reader.skipTaggedFields();
    return { group, topics, error };
  });
  return new Map(groups.filter(({ error }) => error === NO_ERROR).map(({ group, topics }) => [group, new Map(topics)]));
}

function decodeCommittedTopic(reader: ProtocolReader): [topic: string, offsets: number[]] {
  const topic = reader.compactString();
  const offsets: number[] = [];
  for (let left = reader.unsignedVarint() - 1; left > 0; left -= 1) {
    const partition = reader.int32();
    const offset = reader.int64();
    reader.int32(); // Skip the leader's epoch.
    reader.skip(Math.max(0, reader.unsignedVarint() - 1)); // Skip the commit's metadata.
    if (reader.int16() === NO_ERROR && offset >= 0) offsets[partition] = offset;
    reader.skipTaggedFields();
  }
  reader.skipTaggedFields();
  return [topic, offsets];
}
