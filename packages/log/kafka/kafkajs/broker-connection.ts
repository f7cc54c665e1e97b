import type { TopicPartition } from '../../group/store.ts';
import { errorCodeOf } from '../error-codes.ts';
import { decodeFetchResponse, FETCH_VERSION } from '../fetch-response.ts';
import { explainRefusal, limitConnecting } from '../refusal.ts';
import { requireSupportedBroker, type VersionRange } from '../supported-broker.ts';
import {
  groupPartitionsByTopic,
  isolationLevel,
  listByTopic,
  ALL_REPLICAS,
  SET,
  TOPIC_RESOURCE,
  WITHOUT_SESSION,
  WORK_TIMEOUT_MS,
  BrokerConnectionError,
  type BrokerAddress,
  type FetchRequest,
  type FetchResponse,
  type BrokerConnection,
  type BrokerConnectionOptions,
  type ProduceRequest,
} from '../broker-connection.ts';
import {
  connectionOptions,
  loadInternals,
  withoutIdleTimers,
  type KafkajsConnection,
  type KafkajsDecoder,
  type KafkajsEncoder,
  type RequestExchange,
  type KafkajsInternals,
  type ApiVersions,
} from './internals.ts';

interface ErrorCoded {
  errorCode: number;
}
interface TopicResponses<Partition> {
  responses: { topic: string; partitions: Partition[] }[];
}

const INCREMENTAL_ALTER_CONFIGS = 44;

/**
 * Connects to a broker with the connection and protocol encoding of kafkajs 2.2.4, but none of its producers, consumers
 * or retries.
 */
export async function connectKafkajs(
  address: BrokerAddress,
  options: BrokerConnectionOptions,
): Promise<BrokerConnection> {
  const inner = loadInternals();
  const connection = new inner.Connection(connectionOptions(address, options));
  withoutIdleTimers(connection);
  const exchange = <Decoded>(made: RequestExchange<Decoded>) => sendExchange(connection, address, made);
  const overdue = limitConnecting(address, () => close(connection));
  try {
    await connection.connect();
    const { apiVersions } = await exchange(
      createExchange(inner, 'ApiVersions', 2)({}) as RequestExchange<{
        apiVersions: VersionRange[];
      }>,
    );
    const versions: ApiVersions = Object.fromEntries(
      apiVersions.map(({ apiKey, maxVersion }) => [apiKey, { maxVersion }]),
    );
    requireSupportedBroker(address, apiVersions);
    connection.setVersions(versions);
    connection.setSupportAuthenticationProtocol(true);
    if (options.sasl) await connection.authenticate();
    return createConnection({ inner, connection, versions, exchange });
  } catch (error) {
    close(connection);
    throw overdue.error ?? explainRefusal(error, address, options) ?? toConnectionError(error, address);
  } finally {
    overdue.cancel();
  }
}

interface KafkajsContext {
  inner: KafkajsInternals;
  connection: KafkajsConnection;
  versions: ApiVersions;
  exchange<Decoded>(made: RequestExchange<Decoded>): Promise<Decoded>;
}

function createConnection(context: KafkajsContext): BrokerConnection {
  return {
    get open() {
      return context.connection.isConnected();
    },
    close: () => close(context.connection),
    supports: (apiKey, version) => (context.versions[apiKey]?.maxVersion ?? -1) >= version,
    send: ({ apiKey, apiVersion, body, decode }) =>
      context.exchange({
        request: { apiKey, apiVersion, encode: async () => new context.inner.Encoder().writeBuffer(body) },
        response: { decode: async (data) => decode(data), parse: async (decoded) => decoded },
      }),
    ...topicRequests(context),
    ...recordRequests(context),
    ...groupRequests(context),
    ...positionRequests(context),
  };
}

/** Builds a request in the newest version that both client and broker support. */
function createExchange(
  { requests }: KafkajsInternals,
  name: string,
  newest: number,
): (options: object) => RequestExchange<unknown> {
  const { versions, protocol } = requests[name] ?? {
    versions: [],
    protocol: () => () => {
      throw new Error(`kafkajs does not know ${name}`);
    },
  };
  return protocol({ version: Math.min(newest, Math.max(...versions.map(Number))) });
}

function sendRequest<Decoded>(
  { inner, versions, exchange }: KafkajsContext,
  name: string,
  options: object,
): Promise<Decoded> {
  return exchange(
    createExchange(
      inner,
      name,
      versions[inner.apiKeys[name] ?? -1]?.maxVersion ?? 0,
    )(options) as RequestExchange<Decoded>,
  );
}

async function sendExchange<Decoded>(
  connection: KafkajsConnection,
  address: BrokerAddress,
  { request: made, response }: RequestExchange<Decoded>,
): Promise<Decoded> {
  try {
    return await connection.send({
      request: made,
      response: { decode: (data) => response.decode(data), parse: async (decoded) => decoded },
    });
  } catch (error) {
    throw toConnectionError(error, address);
  }
}

function toConnectionError(error: unknown, { host, port }: BrokerAddress): BrokerConnectionError {
  if (error instanceof BrokerConnectionError) return error;
  const { name, message, code } = error as { name?: string; message?: string; code?: unknown };
  const credentials =
    name === 'KafkaJSSASLAuthenticationError' || (typeof code === 'number' && errorCodeOf(code).includes('SASL'));
  return new BrokerConnectionError(
    credentials ? 'credentials-refused' : 'disconnected',
    `${host}:${port}: ${message ?? String(error)}`,
    { cause: error },
  );
}

function close(connection: KafkajsConnection): void {
  connection.rejectRequests(new BrokerConnectionError('disconnected', 'the connection was closed'));
  void connection.disconnect().catch(() => undefined);
}

function topicRequests(
  context: KafkajsContext,
): Pick<BrokerConnection, 'metadata' | 'createTopics' | 'describeTopicConfig' | 'alterTopicConfig'> {
  interface Topic {
    topicErrorCode: number;
    topic: string;
    partitionMetadata: { partitionErrorCode: number; partitionId: number; leader: number }[];
  }
  return {
    async metadata(topics) {
      const { brokers, controllerId, topicMetadata } = await sendRequest<{
        controllerId: number;
        brokers: { nodeId: number; host: string; port: number }[];
        topicMetadata: Topic[];
      }>(context, 'Metadata', { topics, allowAutoTopicCreation: false });
      return {
        controller: controllerId,
        nodes: brokers.map(({ nodeId, host, port }) => ({ id: nodeId, host, port })),
        topics: topicMetadata.map(({ topic, topicErrorCode, partitionMetadata }) => ({
          name: topic,
          error: errorCodeOf(topicErrorCode),
          partitions: partitionMetadata.map(({ partitionId, leader, partitionErrorCode }) => ({
            partition: partitionId,
            leader,
            error: errorCodeOf(partitionErrorCode),
          })),
        })),
      };
    },
    async createTopics(topics) {
      const { topicErrors } = await sendRequest<{
        topicErrors: (ErrorCoded & { topic: string; errorMessage: string | null })[];
      }>(context, 'CreateTopics', {
        timeout: WORK_TIMEOUT_MS,
        validateOnly: false,
        topics: topics.map(({ name, partitions, replicationFactor, config }) => ({
          topic: name,
          numPartitions: partitions,
          replicationFactor,
          configEntries: config.map(([key, value]) => ({ name: key, value })),
        })),
      });
      return topicErrors.map(({ topic, errorCode, errorMessage }) => ({
        name: topic,
        error: errorCodeOf(errorCode),
        message: errorMessage,
      }));
    },
    async describeTopicConfig(topic, names) {
      const { resources } = await sendRequest<{
        resources: (ErrorCoded & { configEntries: { configName: string; configValue: string | null }[] })[];
      }>(context, 'DescribeConfigs', { resources: [{ type: TOPIC_RESOURCE, name: topic, configNames: names }] });
      const [resource] = resources;
      return {
        error: errorCodeOf(resource?.errorCode ?? 0),
        values: new Map(resource?.configEntries.map(({ configName, configValue }) => [configName, configValue])),
      };
    },
    async alterTopicConfig(topic, values) {
      const [result] = await context.exchange(alterConfigsExchange(context.inner, topic, values));
      return { error: errorCodeOf(result ?? 0) };
    },
  };
}

/**
 * Builds the request that changes single topic settings. kafkajs has only the older one, which replaces all settings.
 */
function alterConfigsExchange(
  { Encoder, Decoder }: KafkajsInternals,
  topic: string,
  values: [string, string][],
): RequestExchange<number[]> {
  const encode = async (): Promise<KafkajsEncoder> =>
    new Encoder()
      .writeArray([
        new Encoder()
          .writeInt8(TOPIC_RESOURCE)
          .writeString(topic)
          .writeArray(values.map(([name, value]) => new Encoder().writeString(name).writeInt8(SET).writeString(value))),
      ])
      .writeBoolean(false);
  const result = (decoder: KafkajsDecoder): number => {
    const error = decoder.readInt16();
    decoder.readString();
    decoder.readInt8();
    decoder.readString();
    return error;
  };
  return {
    request: { apiKey: INCREMENTAL_ALTER_CONFIGS, apiVersion: 0, apiName: 'IncrementalAlterConfigs', encode },
    response: {
      async decode(data) {
        const decoder = new Decoder(data);
        decoder.readInt32();
        return decoder.readArray(result);
      },
      parse: async (decoded) => decoded,
    },
  };
}

function recordRequests(
  context: KafkajsContext,
): Pick<BrokerConnection, 'initProducerId' | 'produce' | 'fetch' | 'listOffsets'> {
  return {
    async initProducerId() {
      const { errorCode, producerId, producerEpoch } = await sendRequest<
        ErrorCoded & { producerId: string; producerEpoch: number }
      >(context, 'InitProducerId', { transactionalId: null, transactionTimeout: WORK_TIMEOUT_MS });
      return { error: errorCodeOf(errorCode), id: BigInt(producerId), epoch: producerEpoch };
    },
    async produce({ producer, headers, timeoutMs, batches }: ProduceRequest) {
      const { topics } = await sendRequest<{
        topics: { topicName: string; partitions: (ErrorCoded & { partition: number; baseOffset: string })[] }[];
      }>(context, 'Produce', {
        acks: ALL_REPLICAS,
        timeout: timeoutMs,
        transactionalId: null,
        producerId: producer.id,
        producerEpoch: producer.epoch,
        topicData: groupPartitionsByTopic(batches).map(([topic, partitions]) => ({
          topic,
          partitions: partitions.map(({ partition, sequence, records }) => ({
            partition,
            firstSequence: sequence,
            messages: records.map(({ key, value }) => ({ key, value, headers })),
          })),
        })),
      });
      return topics.flatMap(({ topicName, partitions }) =>
        partitions.map(({ partition, errorCode, baseOffset }) => ({
          topic: topicName,
          partition,
          error: errorCodeOf(errorCode),
          offset: Number(baseOffset),
        })),
      );
    },
    fetch: (request) => context.exchange(fetchRecords(context.inner, request)),
    async listOffsets(wanted, isolation) {
      const { responses } = await sendRequest<TopicResponses<ErrorCoded & { partition: number; offset: string }>>(
        context,
        'ListOffsets',
        {
          isolationLevel: isolationLevel(isolation),
          topics: groupPartitionsByTopic(wanted).map(([topic, partitions]) => ({
            topic,
            partitions: partitions.map(({ partition, time }) => ({ partition, timestamp: time })),
          })),
        },
      );
      return flattenResponses(responses, ({ offset }) => ({ offset: Number(offset) }));
    },
  };
}

function fetchRecords(
  inner: KafkajsInternals,
  { maxWaitMs, maxBytes, wanted, isolation, session = WITHOUT_SESSION }: FetchRequest,
): RequestExchange<FetchResponse> {
  const { request } = createExchange(
    inner,
    'Fetch',
    FETCH_VERSION,
  )({
    sessionId: session.id,
    sessionEpoch: session.epoch,
    forgottenTopics: listByTopic(session.forgotten),
    maxWaitTime: maxWaitMs,
    minBytes: 1,
    maxBytes,
    isolationLevel: isolationLevel(isolation),
    topics: groupPartitionsByTopic(wanted).map(([topic, partitions]) => ({
      topic,
      partitions: partitions.map(({ partition, from, maxBytes: most }) => ({
        partition,
        fetchOffset: from,
        maxBytes: most,
      })),
    })),
  });
  return {
    request,
    response: { decode: async (data) => decodeFetchResponse(data), parse: async (decoded) => decoded },
  };
}

function groupRequests(
  context: KafkajsContext,
): Pick<BrokerConnection, 'findCoordinator' | 'join' | 'sync' | 'heartbeat' | 'leave'> {
  return {
    async findCoordinator(group) {
      const { errorCode, coordinator } = await sendRequest<
        ErrorCoded & { coordinator: { nodeId: number; host: string; port: number } }
      >(context, 'GroupCoordinator', { groupId: group });
      return {
        error: errorCodeOf(errorCode),
        node: { id: coordinator.nodeId, host: coordinator.host, port: coordinator.port },
      };
    },
    async join({ group, member, sessionMs, rebalanceMs, protocol, subscription }) {
      const answer = await sendRequest<
        ErrorCoded & {
          generationId: number;
          leaderId: string;
          memberId: string;
          members: { memberId: string; memberMetadata: Buffer }[];
        }
      >(context, 'JoinGroup', {
        groupId: group,
        memberId: member,
        sessionTimeout: sessionMs,
        rebalanceTimeout: rebalanceMs,
        protocolType: 'consumer',
        groupProtocols: [{ name: protocol, metadata: subscription }],
      });
      return {
        error: errorCodeOf(answer.errorCode),
        generation: answer.generationId,
        member: answer.memberId,
        leader: answer.leaderId,
        members: answer.members.map((each) => ({ member: each.memberId, subscription: each.memberMetadata })),
      };
    },
    async sync({ group, member, generation, assignments }) {
      const { errorCode, memberAssignment } = await sendRequest<ErrorCoded & { memberAssignment: Buffer }>(
        context,
        'SyncGroup',
        {
          groupId: group,
          generationId: generation,
          memberId: member,
          groupAssignment: assignments.map((each) => ({ memberId: each.member, memberAssignment: each.assignment })),
        },
      );
      return { error: errorCodeOf(errorCode), assignment: memberAssignment };
    },
    async heartbeat({ group, member, generation }) {
      const { errorCode } = await sendRequest<ErrorCoded>(context, 'Heartbeat', {
        groupId: group,
        groupGenerationId: generation,
        memberId: member,
      });
      return { error: errorCodeOf(errorCode) };
    },
    async leave({ group, member }) {
      const { errorCode, members } = await sendRequest<ErrorCoded & { members?: ErrorCoded[] }>(context, 'LeaveGroup', {
        groupId: group,
        memberId: member,
        members: [{ memberId: member }],
      });
      return { error: errorCodeOf(errorCode || (members?.[0]?.errorCode ?? 0)) };
    },
  };
}

function positionRequests(
  context: KafkajsContext,
): Pick<BrokerConnection, 'commit' | 'listCommittedOffsets' | 'listGroups'> {
  return {
    async commit({ group, member, generation }, positions) {
      const { responses } = await sendRequest<TopicResponses<ErrorCoded & { partition: number }>>(
        context,
        'OffsetCommit',
        {
          groupId: group,
          groupGenerationId: generation,
          memberId: member,
          topics: groupPartitionsByTopic(positions).map(([topic, partitions]) => ({
            topic,
            partitions: partitions.map(({ partition, next }) => ({ partition, offset: next })),
          })),
        },
      );
      return flattenResponses(responses, () => ({}));
    },
    async listCommittedOffsets(group, wanted) {
      const { errorCode, responses } = await sendRequest<
        ErrorCoded & TopicResponses<ErrorCoded & { partition: number; offset: string }>
      >(context, 'OffsetFetch', {
        groupId: group,
        topics: groupPartitionsByTopic(wanted).map(([topic, partitions]) => ({
          topic,
          partitions: partitions.map(({ partition }) => ({ partition })),
        })),
      });
      return {
        error: errorCodeOf(errorCode),
        positions: flattenResponses(responses, ({ offset }) => ({ next: Number(offset) })).filter(
          ({ next, error }) => next >= 0 || error !== 'NONE',
        ),
      };
    },
    async listGroups() {
      const { errorCode, groups } = await sendRequest<ErrorCoded & { groups: { groupId: string }[] }>(
        context,
        'ListGroups',
        {},
      );
      return { error: errorCodeOf(errorCode), groups: groups.map((each) => each.groupId) };
    },
  };
}

function flattenResponses<Partition extends ErrorCoded & { partition: number }, More>(
  responses: { topic: string; partitions: Partition[] }[],
  more: (partition: Partition) => More,
): (TopicPartition & { error: ReturnType<typeof errorCodeOf> } & More)[] {
  return responses.flatMap(({ topic, partitions }) =>
    partitions.map((each) => ({ topic, partition: each.partition, error: errorCodeOf(each.errorCode), ...more(each) })),
  );
}
