import type { BrokerResponse, EncodedRequest } from './broker-connection.ts';
import type { KafkaCluster } from './cluster.ts';
import { errorCodeOf } from './error-codes.ts';
import { requireSuccess } from './failure.ts';
import { unsignedVarint } from './group-description.ts';
import { ProtocolReader } from './protocol-reader.ts';

const METADATA = 3;
const NO_ID = Buffer.alloc(16);
const NO_TAGS = 0;

type Identified = BrokerResponse & { id: string | undefined };

/** Returns the id that a topic got at its creation, or undefined if the brokers keep none. @throws CodedError */
export function fetchTopicId(cluster: KafkaCluster, topic: string): Promise<string | undefined> {
  const request = describeTopic(topic);
  return cluster.retry(async () => {
    const answer = await cluster.callAnyBroker(async (connection) =>
      connection.supports(request.apiKey, request.apiVersion) ? connection.send(request) : undefined,
    );
    return answer && requireSuccess(answer, `topic ${topic}`).id;
  });
}

/** Builds a Metadata request, version 10, the first whose response has ids. */
function describeTopic(topic: string): EncodedRequest<Identified> {
  const name = Buffer.from(topic);
  const entry = [...NO_ID, ...unsignedVarint(name.length + 1), ...name, NO_TAGS];
  // The three flags after the list of one topic ask for no creation, and for no authorized operations.
  return { apiKey: METADATA, apiVersion: 10, body: Buffer.from([NO_TAGS, 2, ...entry, 0, 0, 0, NO_TAGS]), decode };
}

function decode(data: Buffer): Identified {
  const reader = new ProtocolReader(data);
  reader.skipTaggedFields(); // Skip the header's tagged fields.
  reader.int32(); // Skip the throttle time.
  reader.compactArray(() => {
    reader.int32(); // Skip each broker's id, host, port and rack.
    reader.compactString();
    reader.int32();
    reader.compactString();
    reader.skipTaggedFields();
  });
  reader.compactString(); // Skip the cluster's id.
  reader.int32(); // Skip the controller's id.
  reader.unsignedVarint(); // Skip the number of topics.
  const error = errorCodeOf(reader.int16());
  reader.compactString(); // Skip the topic's name.
  const id = reader.take(NO_ID.length);
  return { error, id: id.equals(NO_ID) ? undefined : id.toString('base64url') };
}
