import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { decodeTask } from '../message.ts';
import type { Task } from '../port.ts';
import { requireQueue, routeToQueues } from '../topology.ts';
import type { ClaimedDelivery } from './consumed-queue.ts';
import { isSessionOver, isTopologyChanged } from './failure.ts';
import type { FetchLoop } from './fetch-loop.ts';
import type { Claimant } from './held-claims.ts';
import type { StoredQueue, StoredTopology, TopologyCache } from './topology-cache.ts';

/** A message of an append, with the line that `encodeTask` would give. */
export type EncodedTask = Pick<Task, 'exchange' | 'routingKey'> & { line: string };

/** The work queues, as an event store in the same database uses them. */
export interface QueuesInCommit {
  /**
   * Returns the SQL expression that queues the messages of an entry. Its value is the ids of those that are claimed.
   * @param failures an expression for an array that is not null for an append that has failed
   * @param first the number of the first of the parameters that `QueueEntry.values` fills
   */
  toSql(failures: string, first: number): string;
  /** Routes the messages of a group of appends. @returns undefined if all of them must wait in the outbox. */
  enter(appends: EncodedTask[][]): QueueEntry | undefined;
}

/** The messages that one statement puts into their queues. */
export interface QueueEntry {
  values: unknown[];
  /** Whether the entry has the messages of this append. If one of them cannot be routed, it has none. */
  has(append: number): boolean;
  /** Starts the claimed messages, and tells the consumers of the others. */
  committed(ids: number[], hasFailed: (append: number) => boolean): void;
  /** Takes note of the statement's error. @returns whether the queues have refused the entry, so that a new one will do. */
  failed(error: unknown): Promise<boolean>;
}

interface Copy {
  append: number;
  name: string;
  queue: StoredQueue;
  line: string;
  isClaimed: boolean;
}

interface Options {
  url: string;
  wakeup: Wakeup;
  topologies: Pick<TopologyCache, 'known' | 'refresh'>;
  fetchLoop: Pick<FetchLoop, 'claimant' | 'consumed' | 'claims' | 'doubt'>;
  /** Called with the queues that got messages which no consumer has yet. */
  onPublished(queues: Iterable<string>): void;
}

/** Nobody waits on this channel. Any wakeup ends a process's rest, and a claim lasts only while its heartbeats go on. */
const CLAIMED_CHANNEL = 'claimed';

/**
 * Puts commands into their queues in their sender's commit. A command that this process consumes is claimed: its row is
 * inserted as taken by the process's session. So its lease, its retries and its takeover are those of a fetched message.
 */
export class Claims implements QueuesInCommit {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  toSql(failures: string, first: number): string {
    const values = [0, 1, 2, 3].map((at) => `$${first + at}`);
    return `${schemaNamed(this.#options.url, 'tasks')}.enter(${values.join(', ')}, ${failures})`;
  }

  enter(appends: EncodedTask[][]): QueueEntry | undefined {
    const { topologies, fetchLoop } = this.#options;
    const [topology, claimant] = [topologies.known, fetchLoop.claimant];
    if (!topology) return undefined;
    const routed = appends.map((tasks, append) => this.#route(topology, tasks, append, claimant !== undefined));
    const copies = routed.flatMap((each) => each ?? []);
    if (copies.length === 0) return undefined;
    const rows = copies.map(
      ({ append, queue, isClaimed, line }) =>
        `{"owner":${append + 1},"queue":${queue.id},"claimed":${isClaimed},"task":${line}}`,
    );
    const session = copies.some(({ isClaimed }) => isClaimed) ? claimant?.session : undefined;
    return {
      values: [session, claimant?.epoch, topology.version, `[${rows.join()}]`],
      has: (append) => routed[append] !== undefined,
      committed: (ids, hasFailed) =>
        this.#begin(
          copies.filter(({ append }) => !hasFailed(append)),
          ids,
          claimant,
        ),
      failed: (error) => this.#noteFailure(error),
    };
  }

  /** Returns undefined if a message cannot be routed. It then waits in the outbox, and the relay reports the error. */
  #route(topology: StoredTopology, tasks: EncodedTask[], append: number, mayClaim: boolean): Copy[] | undefined {
    try {
      return tasks.flatMap(({ exchange, routingKey, line }) =>
        routeToQueues(topology, exchange, routingKey).map((name) => {
          const isClaimed = mayClaim && this.#options.fetchLoop.consumed(name)?.takesClaims === true;
          return { append, name, queue: requireQueue(topology, name), line, isClaimed };
        }),
      );
    } catch {
      return undefined;
    }
  }

  #begin(copies: Copy[], ids: number[], claimant: Claimant | undefined): void {
    const { fetchLoop, wakeup, onPublished } = this.#options;
    const ready = copies.filter(({ isClaimed }) => !isClaimed);
    if (ready.length > 0) onPublished(new Set(ready.map(({ name }) => name)));
    if (!claimant || ids.length === 0) return;
    const claims = copies
      .filter(({ isClaimed }) => isClaimed)
      .map(({ name, queue, line }, at): ClaimedDelivery => {
        const { exchange, routingKey, envelope } = decodeTask(line);
        const delivery = { queue: name, exchange, routingKey, envelope, attempt: 1, redelivered: false };
        return { id: ids[at] ?? 0, session: claimant.session, queue, retries: 0, delivery, inCommit: true };
      });
    wakeup.wake(CLAIMED_CHANNEL);
    fetchLoop.claims.receive(claims, claimant);
  }

  async #noteFailure(error: unknown): Promise<boolean> {
    const { topologies, fetchLoop } = this.#options;
    const message = error instanceof Error ? error.message : '';
    if (isTopologyChanged(error))
      return topologies.refresh().then(
        () => true,
        () => false,
      );
    // After an error of the data or a conflict, the server has rolled back. After any other, the claims may be stored.
    if (!/^(22|23|40)/.test(sqlstate(error) ?? '')) fetchLoop.doubt();
    return isSessionOver(error) && message === 'the session is over';
  }
}
