import type { Clock } from '@tradewind/chassis/clock.ts';
import { Signal } from '../group/signal.ts';
import {
  BrokerConnectionError,
  type BrokerAddress,
  type BrokerConnection,
  type FetchedPartition,
  type FetchRequest,
  type FetchResponse,
} from '../kafka/broker-connection.ts';
import { encodeRecord } from '../kafka/record.ts';
import { message } from './harness.ts';

export const MODEL_TOPIC = 'modelled';
const NODES = [1, 2].map((id) => ({ id, host: `broker-${id}`, port: 9092 }));
/** A response has at most this many records of a partition, as if they were large. */
const PAGE = 7;

interface Session {
  epoch: number;
  offsets: Map<number, number>;
}

/** Two brokers that serve the fetches of one topic, with fetch sessions as KIP-227 describes them. A record's data is its offset. */
export class ModelBrokers {
  readonly bootstrap = NODES;
  readonly ends: number[];
  readonly leaders: number[];
  /** Each request, with the broker that has got it. */
  readonly requests: (FetchRequest & { broker: number })[] = [];
  recordsSent = 0;
  grantsSessions = true;
  /** Whether a broker that does not lead a partition refuses its fetches. One that has a replica serves them. */
  refusesAsFollower = true;
  readonly #clock: Clock;
  readonly #sessions = new Map<number, Session>();
  readonly #polls = new Set<Signal>();
  readonly #connections = new Set<{ open: boolean }>();
  #lastSessionId = 0;

  constructor(clock: Clock, partitions: number) {
    this.#clock = clock;
    this.ends = Array<number>(partitions).fill(0);
    this.leaders = this.ends.map(() => 1);
  }

  append(partition: number, count: number): void {
    this.ends[partition] = (this.ends[partition] ?? 0) + count;
    this.#endPolls();
  }

  moveLeader(partition: number): void {
    this.leaders[partition] = 3 - (this.leaders[partition] ?? 1);
    this.#endPolls();
  }

  evictSessions(): void {
    this.#sessions.clear();
  }

  /** Breaks all connections. The brokers have taken their requests, and the responses are lost. */
  disconnect(): void {
    for (const connection of this.#connections) connection.open = false;
    this.#endPolls();
  }

  readonly connect = async ({ host }: BrokerAddress): Promise<BrokerConnection> => {
    const broker = NODES.find((node) => node.host === host)?.id ?? 0;
    const connection: Partial<BrokerConnection> & { open: boolean } = {
      open: true,
      close: () => {
        connection.open = false;
        this.#endPolls();
      },
      metadata: async () => {
        const partitions = this.leaders.map((leader, partition) => ({ partition, leader, error: 'NONE' as const }));
        return { controller: 1, nodes: NODES, topics: [{ name: MODEL_TOPIC, error: 'NONE', partitions }] };
      },
      fetch: (request) => this.#fetch(broker, request, connection),
    };
    this.#connections.add(connection);
    return connection as BrokerConnection;
  };

  async #fetch(broker: number, request: FetchRequest, connection: { open: boolean }): Promise<FetchResponse> {
    this.requests.push({ ...request, broker });
    const joined = this.#joinSession(request);
    if (!joined) return { error: 'OTHER', sessionId: 0, partitions: [] };
    const read = () => [...joined.offsets].flatMap(([partition, from]) => this.#read(broker, partition, from) ?? []);
    const until = this.#clock.elapsed() + request.maxWaitMs;
    const poll = new Signal(this.#clock);
    this.#polls.add(poll);
    while (connection.open && read().length === 0 && this.#clock.elapsed() < until)
      await poll.wait(until - this.#clock.elapsed());
    this.#polls.delete(poll);
    const partitions = read();
    await this.#clock.sleep(1);
    if (!connection.open) throw new BrokerConnectionError('disconnected', 'the connection broke');
    for (const { records } of partitions) this.recordsSent += records.length;
    return { error: 'NONE', sessionId: joined.id, partitions };
  }

  /** @returns undefined if the request names no session that the brokers have, or another epoch */
  #joinSession({ session: step, wanted }: FetchRequest): { id: number; offsets: Map<number, number> } | undefined {
    if (!step) throw new Error('The request asks for no session.');
    if (new Set(wanted.map(({ partition }) => partition)).size < wanted.length)
      throw new Error('The request names a partition twice.');
    const isFull = step.epoch === 0;
    const session = isFull ? { epoch: 0, offsets: new Map<number, number>() } : this.#sessions.get(step.id);
    if (session?.epoch !== step.epoch) return undefined;
    session.epoch += 1;
    for (const { partition, from } of wanted) session.offsets.set(partition, from);
    for (const { partition } of step.forgotten) session.offsets.delete(partition);
    if (!isFull) return { id: step.id, offsets: session.offsets };
    this.#sessions.delete(step.id);
    if (!this.grantsSessions) return { id: 0, offsets: session.offsets };
    this.#lastSessionId += 1;
    this.#sessions.set(this.#lastSessionId, session);
    return { id: this.#lastSessionId, offsets: session.offsets };
  }

  /** @returns undefined if the partition has nothing to say */
  #read(broker: number, partition: number, from: number): FetchedPartition | undefined {
    const end = this.ends[partition] ?? 0;
    const place = { topic: MODEL_TOPIC, partition, end };
    if (this.refusesAsFollower && this.leaders[partition] !== broker)
      return { ...place, error: 'NOT_LEADER_OR_FOLLOWER', records: [], next: undefined };
    if (from >= end) return undefined;
    const next = Math.min(end, from + PAGE);
    const records = Array.from({ length: next - from }, (_, at) => {
      const { key, value } = encodeRecord(message('key', from + at));
      return { offset: from + at, at: 0, key, value };
    });
    return { ...place, error: 'NONE', records, next };
  }

  #endPolls(): void {
    for (const poll of this.#polls) poll.raise();
  }
}
