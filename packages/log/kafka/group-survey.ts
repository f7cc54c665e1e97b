import { logErrors, type GroupSurvey } from '../port.ts';
import type { BrokerResponse, EncodedRequest } from './broker-connection.ts';
import type { KafkaCluster } from './cluster.ts';
import { errorCodeOf } from './error-codes.ts';
import { requireSuccess } from './failure.ts';
import { fetchCommittedOffsets } from './positions.ts';
import { ProtocolReader } from './protocol-reader.ts';
import { fetchShareOffsets } from './share-offsets.ts';

interface ListedGroup {
  group: string;
  protocolType: string;
}

/** No rule names this group, so only a user who may describe every group may describe it. */
const UNNAMED_GROUP = '~any-group';
const DESCRIBE_BIT = 1 << 8;

/** ListGroups, version 2. */
const LIST_GROUPS: EncodedRequest<BrokerResponse & { groups: ListedGroup[] }> = {
  apiKey: 16,
  apiVersion: 2,
  body: Buffer.alloc(0),
  decode(data) {
    const reader = new ProtocolReader(data);
    reader.int32(); // Skip the throttle time.
    const error = errorCodeOf(reader.int16());
    return { error, groups: reader.array(() => ({ group: reader.string(), protocolType: reader.string() })) };
  },
};

/** Metadata, version 8, for no topic and with the user's rights on the cluster, which are the response's last field. */
const MAY_DESCRIBE_CLUSTER: EncodedRequest<boolean> = {
  apiKey: 3,
  apiVersion: 8,
  body: Buffer.from([0, 0, 0, 0, 0, 1, 0]),
  decode: (data) => (data.readInt32BE(data.length - 4) & DESCRIBE_BIT) !== 0,
};

/**
 * Reads the positions of all consumer, streams and share groups. Kafka lists every group only to a user who may describe
 * the cluster. For any other user, it leaves out the groups that the user may not describe, and reports no error.
 * @throws CodedError `log-unavailable`
 */
export async function surveyGroups(cluster: KafkaCluster): Promise<GroupSurvey> {
  const survey: GroupSurvey = { listed: await findWhichAreListed(cluster), groups: [] };
  for (const each of await cluster.retry(() => listGroups(cluster)))
    survey.groups.push({ group: each.group, positions: await readPositions(cluster, each) });
  return survey;
}

async function findWhichAreListed(cluster: KafkaCluster): Promise<GroupSurvey['listed']> {
  const { apiKey, apiVersion } = MAY_DESCRIBE_CLUSTER;
  const isWhole = await cluster.retry(() =>
    cluster.callAnyBroker(async (broker) => broker.supports(apiKey, apiVersion) && broker.send(MAY_DESCRIBE_CLUSTER)),
  );
  if (isWhole) return 'all';
  return (await readPositions(cluster, { group: UNNAMED_GROUP, protocolType: '' })) ? 'undenied' : 'allowed';
}

async function listGroups(cluster: KafkaCluster): Promise<ListedGroup[]> {
  const answers = (await cluster.refreshBrokers()).map((node) =>
    cluster.connections.call('main', node, (connection) => connection.send(LIST_GROUPS)),
  );
  return (await Promise.all(answers)).flatMap((each) => requireSuccess(each, 'groups').groups);
}

async function readPositions(cluster: KafkaCluster, { group, protocolType }: ListedGroup) {
  const fetchOffsets = protocolType === 'share' ? fetchShareOffsets : fetchCommittedOffsets;
  try {
    const offsets = await cluster.retry(() => fetchOffsets(cluster, group));
    return offsets?.map(({ topic, partition, next }) => ({ topic, partition, committed: next }));
  } catch (error) {
    if (logErrors.is(error, 'log-forbidden')) return undefined;
    throw error;
  }
}
