import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { partitionName } from '../../group/store.ts';
import { EARLIEST, LATEST, type BrokerNode, type FetchedPartition } from '../broker-connection.ts';
import type { KafkaCluster } from '../cluster.ts';
import { BrokerError, toLogError } from '../failure.ts';
import { listOffsets } from '../positions.ts';
import { decodeForeign, decodeRecord } from '../record.ts';
import { BrokerLanes } from './broker-lanes.ts';
import type { Cursor, PartitionReader } from './cursor.ts';
import { Cursors } from './cursors.ts';
import type { Lane } from './lane.ts';

interface SharedFetcherOptions {
  cluster: KafkaCluster;
  clock: Clock;
  logger?: Logger | undefined;
  /** See `SubscribeOptions`. */
  isForeign: boolean;
}

/** A group member for which the fetcher works. */
export interface FetchClient {
  /** Returns for how many milliseconds the member has no use for further records. */
  restMs(): number;
}

interface Broker {
  node: BrokerNode;
  lanes: BrokerLanes;
  /** When its fetches were last merged, and its cursors checked for another leader. */
  tidiedAt: number;
}

/** The longest time that a broker holds a fetch while there are no records (long polling). */
const FETCH_WAIT_MS = 2_000;
const FETCH_TIMEOUT_MS = 5_500;
/** The long-poll time of a fetch that takes a broker's last lane. It is short, so that a new cursor soon gets a lane. */
const LAST_FETCH_WAIT_MS = 50;
/**
 * At this interval, the concurrent fetches at a broker are merged into one. Otherwise partitions that once ended up in
 * separate fetches would each cost a request for ever.
 */
const TIDY_EVERY_MS = 5_000;
const FETCH_BYTES = 8_000_000;
const RETRY_DELAY_MS = 100;
const REFUSED_RETRY_DELAY_MS = 5_000;

/**
 * Fetches for all group members of a process. Groups that stand at one offset of a partition share the request and the decoded
 * records. A group that is behind gets requests of its own, so it holds up no other.
 */
export class SharedFetcher {
  readonly #options: SharedFetcherOptions;
  readonly #channel: string;
  readonly #clients = new Set<FetchClient>();
  readonly #cursors = new Cursors();
  readonly #brokers = new Map<number, Broker>();
  #cancelRest: (() => void) | undefined;
  #isScheduled = false;

  constructor(options: SharedFetcherOptions) {
    this.#options = options;
    this.#channel = options.isForeign ? 'foreign fetch' : 'fetch';
  }

  /** @returns the function that ends the member's use. The last one closes the connections. */
  register(client: FetchClient): () => void {
    this.#clients.add(client);
    this.schedule();
    return () => {
      this.#clients.delete(client);
      if (this.#clients.size > 0) return;
      this.#cancelRest?.();
      this.#options.cluster.connections.closeChannels(this.#channel);
    };
  }

  /** Fetches for a reader from now on, until it is detached. */
  attach(reader: PartitionReader): void {
    const created = this.#cursors.attach(reader);
    if (created) this.#route(created);
  }

  detach(reader: PartitionReader): void {
    this.#cursors.detach(reader);
  }

  /** Sends the fetches that are due. Call it when a member's rest has ended early. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#turn();
    });
  }

  /** Returns for how many milliseconds no fetch is sent, because all members rest. */
  restMs(): number {
    return Math.min(...this.#clients.values().map((client) => client.restMs()));
  }

  #turn(): void {
    this.#cancelRest?.();
    this.#cancelRest = undefined;
    if (this.#clients.size === 0) return;
    const restMs = this.restMs();
    if (restMs > 0) this.#cancelRest = this.#options.clock.after(restMs, () => this.#turn());
    else for (const broker of this.#brokers.values()) this.#fetchAll(broker);
  }

  /** Hands a cursor to the leader of its partition. */
  #route(cursor: Cursor): void {
    if (cursor.readers.size === 0) return;
    this.#options.cluster.leader(cursor).then(
      (node) => {
        const broker = this.#brokers.getOrInsertComputed(node.id, () => ({
          node,
          lanes: new BrokerLanes(),
          tidiedAt: -Infinity,
        }));
        broker.node = node;
        broker.lanes.add(cursor);
        this.schedule();
      },
      (error: unknown) => this.#failed([cursor], error),
    );
  }

  #fetchAll(broker: Broker): void {
    const now = this.#options.clock.elapsed();
    const isUntidy = now >= broker.tidiedAt + TIDY_EVERY_MS;
    if (isUntidy) this.#followLeaders(broker);
    for (let lane = broker.lanes.takeLane(isUntidy); lane; lane = broker.lanes.takeLane(false)) {
      if (isUntidy) broker.tidiedAt = now;
      void this.#fetch(broker, lane);
    }
  }

  /** A former leader still answers fetches, as a follower. So no error tells that a partition has moved. */
  #followLeaders({ node, lanes }: Broker): void {
    for (const cursor of lanes.cursors()) {
      const leader = this.#options.cluster.cachedLeader(cursor);
      if (!leader || leader === node) continue;
      cursor.lane?.remove(cursor);
      this.#route(cursor);
    }
  }

  /** Never rejects. */
  async #fetch({ node, lanes }: Broker, lane: Lane): Promise<void> {
    const { cluster, isForeign } = this.#options;
    const request = {
      ...lane.session.nextRequest(),
      maxWaitMs: lanes.areAllBusy ? LAST_FETCH_WAIT_MS : FETCH_WAIT_MS,
      maxBytes: FETCH_BYTES,
      // Only other producers use transactions.
      isolation: isForeign ? ('read-committed' as const) : ('read-uncommitted' as const),
    };
    try {
      const { error, sessionId, partitions } = await cluster.connections.call(
        `${this.#channel} ${lane.number}`,
        node,
        (connection) => connection.fetch(request),
        FETCH_TIMEOUT_MS,
      );
      if (error === 'NONE') lane.session.proceed(sessionId);
      else if (request.session.epoch > 0) lane.session.restart();
      else throw new BrokerError(error, `a fetch from broker ${node.id}`);
      for (const answer of partitions) this.#answered(lane.cursorOf(partitionName(answer)), answer);
    } catch (error) {
      lane.session.restart();
      const cursors = lane.cursors();
      for (const { topic } of cursors) cluster.forgetTopic(topic);
      this.#failed(cursors, error);
    } finally {
      lane.isBusy = false;
      this.schedule();
    }
  }

  /** @param cursor is undefined if it has ended during the fetch, or another lane has taken it */
  #answered(cursor: Cursor | undefined, { error, records, end, next = 0 }: FetchedPartition): void {
    if (!cursor) return;
    if (error === 'OFFSET_OUT_OF_RANGE') return void this.#reset(cursor);
    if (error !== 'NONE') {
      this.#options.cluster.forgetTopic(cursor.topic);
      return this.#failed([cursor], new BrokerError(error, cursor.name));
    }
    cursor.isFailing = false;
    if (next <= cursor.next) return;
    const decode = this.#options.isForeign ? decodeForeign : decodeRecord;
    const fresh = records.filter(({ offset }) => offset >= cursor.next).map((record) => decode(cursor, record));
    this.#cursors.deliver(cursor, { records: fresh, next, more: next < end });
  }

  /**
   * Handles a position that is out of range. It resumes at the first record if retention has deleted the position, or
   * at the partition's end if the log has lost its last records. A foreign topic may have been created anew, so it is
   * always read from its first record.
   */
  async #reset(cursor: Cursor): Promise<void> {
    const { cluster, logger, isForeign } = this.#options;
    const { topic, partition, name, next: position } = cursor;
    cursor.lane?.remove(cursor);
    try {
      const [first = 0, next = 0] = await Promise.all(
        [EARLIEST, LATEST].map(async (time) => (await listOffsets(cluster, [{ topic, partition }], time)).get(name)),
      );
      logger?.error(
        { topic, partition, position, first, next },
        'position out of range: resumed at the nearest record',
      );
      this.#cursors.seek(cursor, isForeign || position < first ? first : next);
      this.#route(cursor);
    } catch (error) {
      this.#failed([cursor], error);
    }
  }

  #failed(cursors: Cursor[], error: unknown): void {
    const { clock, logger } = this.#options;
    const wanted = cursors.filter(({ readers }) => readers.size > 0);
    if (wanted.length === 0) return;
    const failure = toLogError(error);
    const isRefused = !(failure instanceof Error && 'canRetry' in failure && failure.canRetry === true);
    const untold = wanted.find(({ isFailing }) => !isFailing);
    if (untold) {
      const { topic, partition } = untold;
      logger?.warn({ err: failure, topic, partition, partitions: wanted.length }, 'records not fetched');
    }
    for (const cursor of wanted) {
      cursor.isFailing = true;
      cursor.lane?.remove(cursor);
    }
    clock.after(isRefused ? REFUSED_RETRY_DELAY_MS : RETRY_DELAY_MS, () => {
      for (const cursor of wanted) this.#route(cursor);
    });
  }
}
