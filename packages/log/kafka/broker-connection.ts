import type { TopicPartition } from '../group/store.ts';
import type { KafkaErrorCode } from './error-codes.ts';

/**
 * One connection to one broker, through either client library. Each call is one request of Kafka's protocol and resolves to
 * the broker's response, error codes included. It rejects only when no response came (`BrokerConnectionError`), and never
 * retries.
 */
export interface BrokerConnection {
  /** When the connection must be replaced because its login will expire, by `Clock.elapsed`. */
  replaceAt?: number;
  /** Whether the connection is still open. */
  readonly open: boolean;
  close(): void;

  /** Whether the broker supports the request with this API key, in this version or a later one. */
  supports(apiKey: number, version: number): boolean;
  /** Sends a request that we encode ourselves, because one of the two libraries cannot. */
  send<Decoded>(request: EncodedRequest<Decoded>): Promise<Decoded>;

  /** Fetches the metadata of these topics. An empty list asks for all. */
  metadata(topics: string[]): Promise<ClusterMetadata>;
  createTopics(topics: NewTopic[]): Promise<{ name: string; error: KafkaErrorCode; message: string | null }[]>;
  /** Fetches settings of a topic, as text. */
  describeTopicConfig(topic: string, names: string[]): Promise<BrokerResponse & { values: Map<string, string | null> }>;
  /** Changes these settings of a topic, and leaves the others as they are. */
  alterTopicConfig(topic: string, values: [name: string, value: string][]): Promise<BrokerResponse>;

  initProducerId(): Promise<BrokerResponse & ProducerIdentity>;
  produce(request: ProduceRequest): Promise<(TopicPartition & BrokerResponse & { offset: number })[]>;

  fetch(request: FetchRequest): Promise<FetchResponse>;
  /** Finds the first offset at or after a time; -1 where there is none. `time` may also be `EARLIEST` or `LATEST`. */
  listOffsets(
    wanted: (TopicPartition & { time: number })[],
    isolation?: Isolation,
  ): Promise<(TopicPartition & BrokerResponse & { offset: number })[]>;

  findCoordinator(group: string): Promise<BrokerResponse & { node: BrokerNode }>;
  join(request: JoinRequest): Promise<JoinResponse>;
  sync(
    request: MemberIdentity & { assignments: { member: string; assignment: Buffer }[] },
  ): Promise<BrokerResponse & { assignment: Buffer }>;
  heartbeat(member: MemberIdentity): Promise<BrokerResponse>;
  leave(member: MemberIdentity): Promise<BrokerResponse>;
  commit(member: MemberIdentity, positions: CommittedOffset[]): Promise<(TopicPartition & BrokerResponse)[]>;
  /** Offsets that a group has committed. An empty list asks for all partitions. */
  listCommittedOffsets(
    group: string,
    wanted: TopicPartition[],
  ): Promise<BrokerResponse & { positions: (CommittedOffset & BrokerResponse)[] }>;
  /** Lists the consumer groups that this broker coordinates. */
  listGroups(): Promise<BrokerResponse & { groups: string[] }>;
}

export interface EncodedRequest<Decoded> {
  apiKey: number;
  apiVersion: number;
  /** The request's bytes after the client id. */
  body: Buffer;
  /**
   * Decodes the response.
   * @param data its bytes after the correlation id.
   */
  decode(data: Buffer): Decoded;
}
/**
 * The isolation level of a read. `read-committed` ends before the oldest open transaction, and leaves aborted records
 * out. Default: `read-uncommitted`.
 */
export type Isolation = 'read-uncommitted' | 'read-committed';
export interface BrokerResponse {
  error: KafkaErrorCode;
}
export interface BrokerNode {
  id: number;
  host: string;
  port: number;
}
export interface ClusterMetadata {
  /** The id of the controller broker. On a ZooKeeper cluster, only the controller accepts requests to create topics. */
  controller: number;
  nodes: BrokerNode[];
  topics: {
    name: string;
    error: KafkaErrorCode;
    partitions: { partition: number; leader: number; error: KafkaErrorCode }[];
  }[];
}
export interface NewTopic {
  name: string;
  partitions: number;
  /** The number of replicas; -1 for the broker's default. */
  replicationFactor: number;
  config: [name: string, value: string][];
}
export interface ProducerIdentity {
  id: bigint;
  epoch: number;
}
export interface ProduceRequest {
  producer: ProducerIdentity;
  /** The headers to add to each record. */
  headers: Record<string, string>;
  timeoutMs: number;
  batches: ProduceBatch[];
}
export interface ProduceBatch extends TopicPartition {
  sequence: number;
  records: { key: Buffer; value: Buffer }[];
}
export interface FetchRequest {
  isolation?: Isolation;
  maxWaitMs: number;
  maxBytes: number;
  wanted: WantedPartition[];
  /** Default: `WITHOUT_SESSION`. */
  session?: SessionStep;
}
export interface WantedPartition extends TopicPartition {
  from: number;
  maxBytes: number;
}
/** A request's place in a [fetch session](fetching/fetch-session.ts), and the partitions that leave the session with it. */
export interface SessionStep {
  id: number;
  epoch: number;
  forgotten: TopicPartition[];
}
export interface FetchResponse extends BrokerResponse {
  sessionId: number;
  /** Within a session, only the partitions that have changed. A broker that throttles a client lists none. */
  partitions: FetchedPartition[];
}
export interface FetchedPartition extends TopicPartition, BrokerResponse {
  /** The partition's end: the offset that its next record will get. */
  end: number;
  /** The fetched records. They may begin before the requested offset, since batches come whole. */
  records: RawKafkaRecord[];
  /** The offset to fetch next, after all that came, control records included. It is undefined if nothing came. */
  next: number | undefined;
}
export interface RawKafkaRecord {
  offset: number;
  at: number;
  key: Buffer | null;
  value: Buffer | null;
  /** The record's headers as its batch encodes them, if it has any. */
  headers?: Buffer;
  /** Why the record's batch cannot be decoded. If set, this record is a placeholder for the whole batch. */
  fault?: string;
}
export interface MemberIdentity {
  group: string;
  member: string;
  generation: number;
}
export interface JoinRequest {
  group: string;
  member: string;
  sessionMs: number;
  rebalanceMs: number;
  protocol: string;
  subscription: Buffer;
}
export interface JoinResponse extends BrokerResponse {
  generation: number;
  member: string;
  leader: string;
  /** The group's members with their subscriptions. Only the group's leader gets them. */
  members: { member: string; subscription: Buffer }[];
}
export interface CommittedOffset extends TopicPartition {
  next: number;
}

/** Constants of the protocol. */
export const TOPIC_RESOURCE = 2;
export const SET = 0;
export const ALL_REPLICAS = -1;
/** A broker may work on a request for this long, to create topics for example. */
export const WORK_TIMEOUT_MS = 30_000;

export const isolationLevel = (isolation?: Isolation): number => (isolation === 'read-committed' ? 1 : 0);

export const WITHOUT_SESSION: SessionStep = { id: 0, epoch: -1, forgotten: [] };

export const EARLIEST = -2;
export const LATEST = -1;

export interface BrokerAddress {
  host: string;
  port: number;
}

/** A certificate, which intermediate ones may follow, and its unencrypted private key, as PEM. */
export interface ClientCertificate {
  cert: string;
  key: string;
}

/**
 * The TLS options for Kafka. They are read for each new connection, so certificates can be renewed without a restart.
 */
export interface KafkaTls {
  /** The authority that signs the brokers' certificates, as PEM. Default: those that Node.js trusts. */
  readonly ca?: string | undefined;
  /** For brokers that know their clients by certificates (mutual TLS). */
  readonly clientCertificate?: () => ClientCertificate;
}

export interface KafkaSasl {
  mechanism: 'plain' | 'scram-sha-256' | 'scram-sha-512';
  username: string;
  password: string;
}

export interface KafkaToken {
  token: string;
  /** In epoch milliseconds. Without it, each new connection asks for a token. */
  expiresAt?: number | undefined;
}

export interface KafkaOauth {
  mechanism: 'oauthbearer';
  fetchToken(signal: AbortSignal): Promise<KafkaToken>;
  /** SASL extensions, each as `name=value`. */
  extensions?: string[] | undefined;
}

export interface BrokerConnectionOptions {
  clientId: string;
  tls?: KafkaTls;
  sasl?: KafkaSasl;
}

/** The timeout for connecting, since a paused broker may accept a connection and never answer. */
export const CONNECT_TIMEOUT_MS = 5_000;

/** Builds the options for Node's TLS module. */
export function tlsOptions({ ca, clientCertificate }: KafkaTls): { ca?: string[] } & Partial<ClientCertificate> {
  return { ...(ca !== undefined && { ca: [ca] }), ...clientCertificate?.() };
}

/** Opens a connection, authenticated. @throws BrokerConnectionError */
export type ConnectToBroker = (address: BrokerAddress, options: BrokerConnectionOptions) => Promise<BrokerConnection>;

/**
 * A failure of a broker connection. `disconnected`: no response came, so the request may or may not have been executed.
 * `unsupported`: the broker lacks a request that the log sends.
 */
export class BrokerConnectionError extends Error {
  override readonly name: string = 'BrokerConnectionError';
  readonly kind: 'disconnected' | 'credentials-refused' | 'unsupported';
  constructor(kind: BrokerConnectionError['kind'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/** Groups partitions by topic, as Kafka's requests list them. */
export function groupPartitionsByTopic<Wanted extends TopicPartition>(
  wanted: Wanted[],
): [topic: string, partitions: Wanted[]][] {
  const topics = new Map<string, Wanted[]>();
  for (const each of wanted) {
    const same = topics.get(each.topic);
    if (same) same.push(each);
    else topics.set(each.topic, [each]);
  }
  return [...topics];
}

/** Lists the numbers of partitions by their topic. */
export function listByTopic(all: TopicPartition[]): { topic: string; partitions: number[] }[] {
  return groupPartitionsByTopic(all).map(([topic, own]) => ({
    topic,
    partitions: own.map(({ partition }) => partition),
  }));
}
