import type { TopicPartition } from '../group/store.ts';
import type { BrokerResponse, EncodedRequest } from './broker-connection.ts';
import { decodeAssignment, decodeSubscribedTopics } from './consumer-protocol.ts';
import { errorCodeOf } from './error-codes.ts';
import { ProtocolReader } from './protocol-reader.ts';

/**
 * The topics and partitions that a consumer group's members read. Kafka reports them reliably only while the group is
 * stable.
 */
export type GroupMembership =
  | { state: 'stable'; topics: string[]; assigned: TopicPartition[] }
  /** The group has no members, is rebalancing, or is not a group of consumers. */
  | { state: 'unsettled' }
  /** The group does not exist under the group protocol (classic or consumer) that the request was for. */
  | { state: 'absent' };

type Description = BrokerResponse & { membership: GroupMembership };

const DESCRIBE_GROUPS = 15;
const CONSUMER_GROUP_DESCRIBE = 69;
const UUID_BYTES = 16;
const NO_TAGS = 0;

/** Builds a DescribeGroups request, version 1, for groups of the classic protocol. */
export function describeClassicGroup(group: string): EncodedRequest<Description> {
  const name = Buffer.from(group);
  const head = Buffer.alloc(6);
  head.writeInt32BE(1);
  head.writeInt16BE(name.length, 4);
  return { apiKey: DESCRIBE_GROUPS, apiVersion: 1, body: Buffer.concat([head, name]), decode: decodeClassicGroup };
}

function decodeClassicGroup(data: Buffer): Description {
  const reader = new ProtocolReader(data);
  reader.take(8); // Skip the throttle time and the number of groups.
  const error = errorCodeOf(reader.int16());
  const [, state, protocolType] = [reader.string(), reader.string(), reader.string(), reader.string()];
  if (state === 'Dead') return { error, membership: { state: 'absent' } };
  if (state !== 'Stable' || protocolType !== 'consumer') return { error, membership: { state: 'unsettled' } };
  const members = reader.array(() => {
    for (let field = 0; field < 3; field += 1) reader.string(); // Skip the member id, client id and host.
    const topics = decodeSubscribedTopics(reader.bytes() ?? Buffer.alloc(0));
    return { topics, assigned: decodeAssignment(reader.bytes() ?? Buffer.alloc(0)) };
  });
  return { error, membership: stable(members) };
}

/** Builds a ConsumerGroupDescribe request, version 0, for groups of Kafka 4's consumer protocol (KIP-848). */
export function describeConsumerGroup(group: string): EncodedRequest<Description> {
  const name = Buffer.from(group);
  // The body is the header's tagged fields, a list of one name, no authorized operations, and the request's tagged
  // fields.
  const body = Buffer.from([NO_TAGS, 2, ...unsignedVarint(name.length + 1), ...name, 0, NO_TAGS]);
  return { apiKey: CONSUMER_GROUP_DESCRIBE, apiVersion: 0, body, decode: decodeConsumerGroup };
}

function decodeConsumerGroup(data: Buffer): Description {
  const reader = new ProtocolReader(data);
  reader.skipTaggedFields(); // Skip the header's tagged fields.
  reader.int32(); // Skip the throttle time.
  reader.unsignedVarint(); // Skip the number of groups.
  const error = errorCodeOf(reader.int16());
  if (error === 'GROUP_ID_NOT_FOUND' || error === 'UNSUPPORTED_VERSION')
    return { error: 'NONE', membership: { state: 'absent' } };
  const [, , state] = [reader.compactString(), reader.compactString(), reader.compactString()];
  if (state !== 'Stable') return { error, membership: { state: 'unsettled' } };
  reader.take(8); // Skip the epochs of the group and its assignment.
  reader.compactString(); // Skip the assignor's name.
  return { error, membership: stable(reader.compactArray(() => decodeConsumer(reader))) };
}

interface Member {
  topics: string[];
  assigned: TopicPartition[];
}

function decodeConsumer(reader: ProtocolReader): Member {
  for (let field = 0; field < 3; field += 1) reader.compactString(); // Skip the member id, instance id and rack.
  reader.int32(); // Skip the member's epoch.
  for (let field = 0; field < 2; field += 1) reader.compactString(); // Skip the client id and host.
  const topics = reader.compactArray(() => reader.compactString());
  reader.compactString(); // Skip the subscription's pattern, whose topics show in the assignment.
  const assigned = decodeCompactAssignment(reader);
  decodeCompactAssignment(reader); // Skip the target assignment, which a stable group has reached.
  reader.skipTaggedFields();
  return { topics, assigned };
}

function decodeCompactAssignment(reader: ProtocolReader): TopicPartition[] {
  const topics = reader.compactArray(() => {
    reader.take(UUID_BYTES);
    const topic = reader.compactString();
    const partitions = reader.compactArray(() => ({ topic, partition: reader.int32() }));
    reader.skipTaggedFields();
    return partitions;
  });
  reader.skipTaggedFields();
  return topics.flat();
}

function stable(members: Member[]): GroupMembership {
  const assigned = members.flatMap((each) => each.assigned);
  const topics = new Set([...members.flatMap((each) => each.topics), ...assigned.map(({ topic }) => topic)]);
  return topics.size > 0 ? { state: 'stable', topics: [...topics].sort(), assigned } : { state: 'unsettled' };
}

export function unsignedVarint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...unsignedVarint(value >>> 7)];
}
