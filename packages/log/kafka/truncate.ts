import { partitionName, type TopicPartition } from '../group/store.ts';
import { WORK_TIMEOUT_MS, type BrokerResponse, type EncodedRequest } from './broker-connection.ts';
import type { KafkaCluster } from './cluster.ts';
import { errorCodeOf } from './error-codes.ts';
import { requireSuccess } from './failure.ts';
import { ProtocolReader } from './protocol-reader.ts';

const DELETE_RECORDS = 21;

/** Deletes the records of a partition before an offset. The user needs the right `Delete` on the topic. */
export async function truncatePartition(cluster: KafkaCluster, of: TopicPartition, before: number): Promise<void> {
  await cluster.requirePartition(of);
  await cluster.retry(async () => {
    const answers = await cluster.callLeaders([of], async (connection) => [
      await connection.send(deleteRecords(of, before)),
    ]);
    for (const answer of answers) {
      if (answer.error !== 'NONE') cluster.forgetTopic(of.topic);
      requireSuccess(answer, partitionName(of));
    }
  });
}

/** Builds a DeleteRecords request, version 1, for one partition. */
function deleteRecords({ topic, partition }: TopicPartition, before: number): EncodedRequest<BrokerResponse> {
  const name = Buffer.from(topic);
  const head = Buffer.alloc(6);
  head.writeInt32BE(1); // The number of topics.
  head.writeInt16BE(name.length, 4);
  const tail = Buffer.alloc(20);
  tail.writeInt32BE(1); // The number of partitions.
  tail.writeInt32BE(partition, 4);
  tail.writeBigInt64BE(BigInt(before), 8);
  tail.writeInt32BE(WORK_TIMEOUT_MS, 16);
  return { apiKey: DELETE_RECORDS, apiVersion: 1, body: Buffer.concat([head, name, tail]), decode };
}

function decode(data: Buffer): BrokerResponse {
  const reader = new ProtocolReader(data);
  reader.take(8); // Skip the throttle time and the number of topics.
  reader.string(); // Skip the topic's name.
  reader.take(16); // Skip the number of partitions, the partition and its first offset.
  return { error: errorCodeOf(reader.int16()) };
}
