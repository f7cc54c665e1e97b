import { isIP } from 'node:net';
import { AuthenticationError, Connection, NumericMap, ResponseError, Writer } from '@platformatic/kafka';
import {
  apiVersionsV2,
  createAPI,
  createTopicsV3,
  describeConfigsV2,
  fetchV11,
  findCoordinatorV2,
  heartbeatV3,
  incrementalAlterConfigsV0,
  initProducerIdV1,
  joinGroupV5,
  leaveGroupV3,
  listGroupsV2,
  listOffsetsV3,
  metadataV6,
  offsetCommitV5,
  offsetFetchV4,
  produceV7,
  syncGroupV3,
} from '@platformatic/kafka/apis';
import type { TopicPartition } from '../../group/store.ts';
import { errorCodeOf } from '../error-codes.ts';
import { decodeFetchResponse, FETCH_VERSION } from '../fetch-response.ts';
import { explainRefusal, limitConnecting } from '../refusal.ts';
import { requireSupportedBroker } from '../supported-broker.ts';
import {
  tlsOptions,
  groupPartitionsByTopic,
  isolationLevel,
  listByTopic,
  CONNECT_TIMEOUT_MS,
  ALL_REPLICAS,
  SET,
  TOPIC_RESOURCE,
  WITHOUT_SESSION,
  WORK_TIMEOUT_MS,
  BrokerConnectionError,
  type BrokerAddress,
  type EncodedRequest,
  type FetchRequest,
  type FetchResponse,
  type BrokerConnection,
  type BrokerConnectionOptions,
  type ProduceRequest,
} from '../broker-connection.ts';

const MECHANISMS = { plain: 'PLAIN', 'scram-sha-256': 'SCRAM-SHA-256', 'scram-sha-512': 'SCRAM-SHA-512' } as const;
const GROUP_KEY = 0;
const ANY_EPOCH = -1;

/**
 * Connects to a broker with the connection of @platformatic/kafka and its functions for single requests. The requests
 * have the versions that kafkajs sends: newer ones add nothing that the log uses, and Redpanda lacks several of them.
 */
export async function connectPlatformatic(
  address: BrokerAddress,
  options: BrokerConnectionOptions,
): Promise<BrokerConnection> {
  const { tls, sasl } = options;
  const connection = new Connection(options.clientId, {
    // The connection pool has the timeouts: it closes a connection that does not answer.
    connectTimeout: CONNECT_TIMEOUT_MS,
    requestTimeout: 600_000,
    maxInflights: 1_000,
    // TLS forbids an IP address as the server's name.
    ...(tls ? { tls: tlsOptions(tls), tlsServerName: !isIP(address.host) } : {}),
    ...(sasl ? { sasl: { ...sasl, mechanism: MECHANISMS[sasl.mechanism] } } : {}),
  });
  // A request only learns that the connection was closed. The TLS alert that says why comes as an event.
  let socketError: unknown;
  connection.on('error', (error) => (socketError ??= error));
  const context: PlatformaticContext = {
    connection,
    async answer<Answered>(asked: Promise<Answered>): Promise<Answered> {
      try {
        return await asked;
      } catch (error) {
        // Callers handle the error codes in the response.
        if (error instanceof ResponseError) return error['response'] as Answered;
        throw toConnectionError(error, address);
      }
    },
  };
  const overdue = limitConnecting(address, () => connection.socket?.destroy());
  let versions: Map<number, number>;
  try {
    await connection.connect(address.host, address.port);
    const { apiKeys } = await apiVersionsV2.api.async(connection, '', '');
    versions = new Map(apiKeys.map(({ apiKey, maxVersion }) => [apiKey, maxVersion]));
    requireSupportedBroker(address, apiKeys);
  } catch (error) {
    connection.socket?.destroy();
    throw overdue.error ?? explainRefusal(socketError ?? error, address, options) ?? toConnectionError(error, address);
  } finally {
    overdue.cancel();
  }
  return {
    get open() {
      return connection.isConnected();
    },
    close: () => void connection.close().catch(() => undefined),
    supports: (apiKey, version) => (versions.get(apiKey) ?? -1) >= version,
    send: (request) => context.answer(sendEncoded(connection, request)),
    ...topicRequests(context),
    ...recordRequests(context),
    ...groupRequests(context),
    ...positionRequests(context),
  };
}

const fetch = createAPI<Parameters<typeof fetchV11.createRequest>, FetchResponse>(
  fetchV11.api.key,
  FETCH_VERSION,
  fetchV11.createRequest,
  (_correlationId, _apiKey, _apiVersion, reader) => decodeFetchResponse(reader.buffer.slice(reader.position)),
  false,
  false,
);

function sendEncoded<Decoded>(
  connection: Connection,
  { apiKey, apiVersion, body, decode }: EncodedRequest<Decoded>,
): Promise<Decoded> {
  return createAPI<[], Decoded>(
    apiKey,
    apiVersion,
    () => Writer.create().append(body),
    (_correlationId, _apiKey, _apiVersion, reader) => decode(reader.buffer.slice(reader.position)),
    false,
    false,
  ).async(connection);
}

interface PlatformaticContext {
  connection: Connection;
  answer<Answered>(asked: Promise<Answered>): Promise<Answered>;
}

function toConnectionError(error: unknown, { host, port }: BrokerAddress): BrokerConnectionError {
  if (error instanceof BrokerConnectionError) return error;
  const chain = causeChain(error);
  const credentials = chain.some((each) => 'code' in each && each.code === AuthenticationError.code);
  return new BrokerConnectionError(
    credentials ? 'credentials-refused' : 'disconnected',
    `${host}:${port}: ${chain.map(({ message }) => message).join(' ')}`,
    { cause: error },
  );
}

function causeChain(error: unknown): Error[] {
  return error instanceof Error ? [error, ...causeChain(error.cause)] : [];
}

function topicRequests({
  connection,
  answer,
}: PlatformaticContext): Pick<
  BrokerConnection,
  'metadata' | 'createTopics' | 'describeTopicConfig' | 'alterTopicConfig'
> {
  return {
    async metadata(names) {
      const { brokers, controllerId, topics } = await answer(
        metadataV6.api.async(connection, names.length > 0 ? names : null, false),
      );
      return {
        controller: controllerId,
        nodes: brokers.map(({ nodeId, host, port }) => ({ id: nodeId, host, port })),
        topics: topics.map(({ name, errorCode, partitions }) => ({
          name: name ?? '',
          error: errorCodeOf(errorCode),
          partitions: partitions.map(({ partitionIndex, leaderId, errorCode: error }) => ({
            partition: partitionIndex,
            leader: leaderId,
            error: errorCodeOf(error),
          })),
        })),
      };
    },
    async createTopics(wanted) {
      const { topics } = await answer(
        createTopicsV3.api.async(
          connection,
          wanted.map(({ name, partitions, replicationFactor, config }) => ({
            name,
            numPartitions: partitions,
            replicationFactor,
            assignments: [],
            configs: config.map(([key, value]) => ({ name: key, value })),
          })),
          WORK_TIMEOUT_MS,
          false,
        ),
      );
      return topics.map(({ name, errorCode, errorMessage }) => ({
        name,
        error: errorCodeOf(errorCode),
        message: errorMessage ?? null,
      }));
    },
    async describeTopicConfig(topic, names) {
      const { results } = await answer(
        describeConfigsV2.api.async(
          connection,
          [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configurationKeys: names }],
          false,
          false,
        ),
      );
      const [result] = results;
      return {
        error: errorCodeOf(result?.errorCode ?? 0),
        values: new Map(result?.configs.map(({ name, value }) => [name, value ?? null])),
      };
    },
    async alterTopicConfig(topic, values) {
      const { responses } = await answer(
        incrementalAlterConfigsV0.api.async(
          connection,
          [
            {
              resourceType: TOPIC_RESOURCE,
              resourceName: topic,
              configs: values.map(([name, value]) => ({ name, configOperation: SET, value })),
            },
          ],
          false,
        ),
      );
      return { error: errorCodeOf(responses[0]?.errorCode ?? 0) };
    },
  };
}

function recordRequests({
  connection,
  answer,
}: PlatformaticContext): Pick<BrokerConnection, 'initProducerId' | 'produce' | 'fetch' | 'listOffsets'> {
  return {
    async initProducerId() {
      const { errorCode, producerId, producerEpoch } = await answer(
        initProducerIdV1.api.async(connection, null, WORK_TIMEOUT_MS),
      );
      return { error: errorCodeOf(errorCode), id: producerId, epoch: producerEpoch };
    },
    async produce({ producer, headers, timeoutMs, batches }: ProduceRequest) {
      const encodedHeaders = new Map(
        Object.entries(headers).map(([name, value]) => [Buffer.from(name), Buffer.from(value)]),
      );
      const sequences = new NumericMap(
        batches.map(({ topic, partition, sequence }) => [`${topic}:${partition}`, sequence]),
      );
      const records = batches.flatMap(({ topic, partition, records: own }) =>
        own.map(({ key, value }) => ({ topic, partition, key, value, headers: encodedHeaders })),
      );
      const answered = await answer(
        produceV7.api.async(connection, ALL_REPLICAS, timeoutMs, records, {
          producerId: producer.id,
          producerEpoch: producer.epoch,
          sequences,
        }),
      );
      return (typeof answered === 'boolean' ? [] : answered.responses).flatMap(({ name, partitionResponses }) =>
        partitionResponses.map(({ index, errorCode, baseOffset }) => ({
          topic: name,
          partition: index,
          error: errorCodeOf(errorCode),
          offset: Number(baseOffset),
        })),
      );
    },
    async fetch({ maxWaitMs, maxBytes, wanted, isolation, session = WITHOUT_SESSION }: FetchRequest) {
      const topics = groupPartitionsByTopic(wanted).map(([topic, partitions]) => ({
        topicId: topic,
        partitions: partitions.map(({ partition, from, maxBytes: most }) => ({
          partition,
          fetchOffset: BigInt(from),
          partitionMaxBytes: most,
          currentLeaderEpoch: ANY_EPOCH,
          lastFetchedEpoch: ANY_EPOCH,
        })),
      }));
      return answer(
        fetch.async(
          connection,
          maxWaitMs,
          1,
          maxBytes,
          isolationLevel(isolation),
          session.id,
          session.epoch,
          topics,
          listByTopic(session.forgotten),
          '',
        ),
      );
    },
    async listOffsets(wanted, isolation) {
      const { topics } = await answer(
        listOffsetsV3.api.async(
          connection,
          -1,
          isolationLevel(isolation),
          groupPartitionsByTopic(wanted).map(([name, partitions]) => ({
            name,
            partitions: partitions.map(({ partition, time }) => ({
              partitionIndex: partition,
              currentLeaderEpoch: ANY_EPOCH,
              timestamp: BigInt(time),
            })),
          })),
        ),
      );
      return flattenResponses(topics, ({ offset }) => ({ offset: Number(offset) }));
    },
  };
}

function groupRequests({
  connection,
  answer,
}: PlatformaticContext): Pick<BrokerConnection, 'findCoordinator' | 'join' | 'sync' | 'heartbeat' | 'leave'> {
  return {
    async findCoordinator(group) {
      const {
        coordinators: [found],
      } = await answer(findCoordinatorV2.api.async(connection, GROUP_KEY, [group]));
      return {
        error: errorCodeOf(found?.errorCode ?? 0),
        node: { id: found?.nodeId ?? -1, host: found?.host ?? '', port: found?.port ?? 0 },
      };
    },
    async join({ group, member, sessionMs, rebalanceMs, protocol, subscription }) {
      const answered = await answer(
        joinGroupV5.api.async(connection, group, sessionMs, rebalanceMs, member, null, 'consumer', [
          { name: protocol, metadata: subscription },
        ]),
      );
      return {
        error: errorCodeOf(answered.errorCode),
        generation: answered.generationId,
        member: answered.memberId,
        leader: answered.leader,
        members: answered.members.map((each) => ({ member: each.memberId, subscription: each.metadata })),
      };
    },
    async sync({ group, member, generation, assignments }) {
      const { errorCode, assignment } = await answer(
        syncGroupV3.api.async(
          connection,
          group,
          generation,
          member,
          null,
          null,
          null,
          assignments.map((each) => ({ memberId: each.member, assignment: each.assignment })),
        ),
      );
      return { error: errorCodeOf(errorCode), assignment };
    },
    async heartbeat({ group, member, generation }) {
      const { errorCode } = await answer(heartbeatV3.api.async(connection, group, generation, member, null));
      return { error: errorCodeOf(errorCode) };
    },
    async leave({ group, member }) {
      const { errorCode, members } = await answer(leaveGroupV3.api.async(connection, group, [{ memberId: member }]));
      return { error: errorCodeOf(errorCode || (members[0]?.errorCode ?? 0)) };
    },
  };
}

function positionRequests({
  connection,
  answer,
}: PlatformaticContext): Pick<BrokerConnection, 'commit' | 'listCommittedOffsets' | 'listGroups'> {
  return {
    async commit({ group, member, generation }, positions) {
      const { topics } = await answer(
        offsetCommitV5.api.async(
          connection,
          group,
          generation,
          member,
          null,
          groupPartitionsByTopic(positions).map(([name, partitions]) => ({
            name,
            partitions: partitions.map(({ partition, next }) => ({
              partitionIndex: partition,
              committedOffset: BigInt(next),
              committedLeaderEpoch: ANY_EPOCH,
              committedMetadata: null,
            })),
          })),
        ),
      );
      return flattenResponses(topics, () => ({}));
    },
    async listCommittedOffsets(group, wanted) {
      const topics = groupPartitionsByTopic(wanted).map(([name, partitions]) => ({
        name,
        partitionIndexes: partitions.map(({ partition }) => partition),
      }));
      const found = await answer(
        offsetFetchV4.api.async(
          connection,
          [{ groupId: group, memberEpoch: ANY_EPOCH, topics: topics.length > 0 ? topics : null }],
          false,
        ),
      );
      const positions = flattenResponses(found.topics, ({ committedOffset }) => ({
        next: Number(committedOffset),
      }));
      return {
        error: errorCodeOf(found.errorCode),
        positions: positions.filter(({ next, error }) => next >= 0 || error !== 'NONE'),
      };
    },
    async listGroups() {
      const { errorCode, groups } = await answer(listGroupsV2.api.async(connection, [], []));
      return { error: errorCodeOf(errorCode), groups: groups.map((each) => each.groupId) };
    },
  };
}

function flattenResponses<Partition extends { partitionIndex: number; errorCode: number }, More>(
  topics: { name: string; partitions: Partition[] }[],
  more: (partition: Partition) => More,
): (TopicPartition & { error: ReturnType<typeof errorCodeOf> } & More)[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => ({
      topic: name,
      partition: each.partitionIndex,
      error: errorCodeOf(each.errorCode),
      ...more(each),
    })),
  );
}
