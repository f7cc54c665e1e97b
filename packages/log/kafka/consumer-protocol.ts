import type { TopicPartition } from '../group/store.ts';
import { groupPartitionsByTopic } from './broker-connection.ts';
import { ProtocolReader } from './protocol-reader.ts';

/**
 * A member's subscription as it is sent to the group's leader, in the format that Kafka's tools can read
 * (ConsumerProtocolSubscription, version 1).
 */
export interface MemberSubscription {
  topics: string[];
  /** The partitions that the member has not released. */
  owned: TopicPartition[];
  /** The name of the member's `Installation`. It travels as user data. */
  installation?: string | undefined;
}

const VERSION = 1;
const SHARED = Buffer.from('shared');

export function encodeSubscription({ topics, owned, installation }: MemberSubscription): Buffer {
  const userData = installation === undefined ? undefined : Buffer.from(installation);
  return Buffer.concat([int16(VERSION), array(topics.map(string)), bytes(userData), partitions(owned)]);
}

export function decodeSubscription(data: Buffer): MemberSubscription {
  const reader = new ProtocolReader(data);
  reader.int16();
  const topics = reader.array(() => reader.string());
  const installation = reader.bytes()?.toString();
  return { topics, installation, owned: readPartitions(reader) };
}

/** Reads the topics in a subscription of any version, as any client writes it. */
export function decodeSubscribedTopics(data: Buffer): string[] {
  if (data.length === 0) return [];
  const reader = new ProtocolReader(data);
  reader.int16();
  return reader.array(() => reader.string());
}

export function encodeAssignment(assigned: TopicPartition[], isShared = false): Buffer {
  return Buffer.concat([int16(VERSION), partitions(assigned), bytes(isShared ? SHARED : undefined)]);
}

/** Whether an assignment says that several installations are in the group. */
export function isSharedAssignment(data: Buffer): boolean {
  if (data.length === 0) return false;
  const reader = new ProtocolReader(data);
  reader.int16();
  readPartitions(reader);
  return reader.bytes()?.equals(SHARED) ?? false;
}

/** Decodes a member's assigned partitions. An empty buffer means none. */
export function decodeAssignment(data: Buffer): TopicPartition[] {
  if (data.length === 0) return [];
  const reader = new ProtocolReader(data);
  reader.int16();
  return readPartitions(reader);
}

function int16(value: number): Buffer {
  const data = Buffer.alloc(2);
  data.writeInt16BE(value);
  return data;
}

function int32(value: number): Buffer {
  const data = Buffer.alloc(4);
  data.writeInt32BE(value);
  return data;
}

export function string(value: string): Buffer {
  const data = Buffer.from(value);
  return Buffer.concat([int16(data.length), data]);
}

export function bytes(value: Buffer | undefined): Buffer {
  return value ? Buffer.concat([int32(value.length), value]) : int32(-1);
}

function array(items: Buffer[]): Buffer {
  return Buffer.concat([int32(items.length), ...items]);
}

function partitions(of: TopicPartition[]): Buffer {
  return array(
    groupPartitionsByTopic(of).map(([topic, own]) =>
      Buffer.concat([string(topic), array(own.map(({ partition }) => int32(partition)))]),
    ),
  );
}

function readPartitions(reader: ProtocolReader): TopicPartition[] {
  return reader
    .array(() => {
      const topic = reader.string();
      return reader.array(() => ({ topic, partition: reader.int32() }));
    })
    .flat();
}
