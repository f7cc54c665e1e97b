import { WORK_TIMEOUT_MS, type BrokerResponse, type EncodedRequest } from './broker-connection.ts';
import type { KafkaCluster } from './cluster.ts';
import { errorCodeOf } from './error-codes.ts';
import { BrokerError, requireSuccess } from './failure.ts';
import { ProtocolReader } from './protocol-reader.ts';
import { countLedPartitions } from './topics.ts';

const CREATE_PARTITIONS = 37;

/** Adds partitions until a topic has `total`, and waits for their leaders. The user needs the right `Alter` on the topic. */
export async function addPartitions(cluster: KafkaCluster, topic: string, total: number): Promise<void> {
  if ((await cluster.retry(() => countLedPartitions(cluster, topic))) >= total) return;
  await cluster.retry(async () => {
    const answer = await cluster.callController((connection) => connection.send(createPartitions(topic, total)));
    // Kafka gives this error if the topic has that many already, as after a request whose answer was lost.
    if (answer.error !== 'INVALID_PARTITIONS') requireSuccess(answer, `topic ${topic}`);
  });
  await cluster.retry(async () => {
    if ((await countLedPartitions(cluster, topic)) < total)
      throw new BrokerError('LEADER_NOT_AVAILABLE', `the new partitions of ${topic}`);
  });
}

/** Builds a CreatePartitions request, version 1, for one topic. */
function createPartitions(topic: string, total: number): EncodedRequest<BrokerResponse> {
  const name = Buffer.from(topic);
  const head = Buffer.alloc(6);
  head.writeInt32BE(1); // The number of topics.
  head.writeInt16BE(name.length, 4);
  const tail = Buffer.alloc(13); // The last byte stays 0: the request is not only validated.
  tail.writeInt32BE(total);
  tail.writeInt32BE(-1, 4); // The controller chooses the brokers.
  tail.writeInt32BE(WORK_TIMEOUT_MS, 8);
  return { apiKey: CREATE_PARTITIONS, apiVersion: 1, body: Buffer.concat([head, name, tail]), decode };
}

function decode(data: Buffer): BrokerResponse {
  const reader = new ProtocolReader(data);
  reader.take(8); // Skip the throttle time and the number of topics.
  reader.string(); // Skip the topic's name.
  return { error: errorCodeOf(reader.int16()) };
}
