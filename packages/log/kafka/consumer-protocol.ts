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
}

const VERSION = 1;

export function encodeSubscription({ topics, owned }: MemberSubscription): Buffer {
  return Buffer.concat([int16(VERSION), array(topics.map(string)), bytes(undefined), partitions(owned)]);
}

export function decodeSubscription(data: Buffer): MemberSubscription {
  const reader = new ProtocolReader(data);
  reader.int16();
  const topics = reader.array(() => reader.string());
  reader.bytes();
  return { topics, owned: readPartitions(reader) };
}

/** Reads the topics in a subscription of any version, as any client writes it. */
export function decodeSubscribedTopics(data: Buffer): string[] {
  if (data.length === 0) return [];
  const reader = new ProtocolReader(data);
  reader.int16();
  return reader.array(() => reader.string());
}

export function encodeAssignment(assigned: TopicPartition[]): Buffer {
  return Buffer.concat([int16(VERSION), partitions(assigned), bytes(undefined)]);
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

function string(value: string): Buffer {
  const data = Buffer.from(value);
  return Buffer.concat([int16(data.length), data]);
}

function bytes(value: Buffer | undefined): Buffer {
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
