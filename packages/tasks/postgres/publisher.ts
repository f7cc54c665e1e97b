import { encodeTask } from '../message.ts';
import type { Task } from '../port.ts';
import { requireQueue, routeToQueues } from '../topology.ts';
import type { TasksDatabase } from './database.ts';
import type { FetchLoop } from './fetch-loop.ts';
import { publicationParameters, queuesOf, type Publication, type QueuedCopy } from './publication.ts';
import type { StoredTopology, TopologyCache } from './topology-cache.ts';

const PUBLISH = { name: 'tasks-publish', text: 'select tasks.publish($1, $2, $3) as published' };

/** The size limit of one statement, unless a single call has more, since calls are never split. */
const MAX_CHARACTERS = 4_000_000;

interface EncodedTask {
  exchange: string;
  routingKey: string;
  line: string;
}

interface PublishCall {
  tasks: EncodedTask[];
  length: number;
  resolve(): void;
  reject(error: unknown): void;
}

interface Options {
  database: TasksDatabase;
  topologies: TopologyCache;
  fetchLoop: Pick<FetchLoop, 'canHandOver' | 'handOver'>;
  /** Called with the queues that got messages which no consumer has yet. */
  onPublished(queues: Iterable<string>): void;
}

/** Publishes by one statement and one commit at a time; calls that come meanwhile share the next. */
export class PostgresTaskPublisher {
  readonly #options: Options;
  #calls: PublishCall[] = [];
  #busy = false;

  constructor(options: Options) {
    this.#options = options;
  }

  async publish(messages: Task[]): Promise<void> {
    if (messages.length === 0) return;
    const tasks = messages.map((task) => ({
      exchange: task.exchange,
      routingKey: task.routingKey,
      line: encodeTask(task),
    }));
    const length = tasks.reduce((sum, { line }) => sum + line.length, 0);
    await new Promise<void>((resolve, reject) => {
      this.#calls.push({ tasks, length, resolve, reject });
      this.#soon();
    });
  }

  /**
   * Sends at the end of this event loop turn, so that callers that waited for the same commit share the next one too.
   */
  #soon(): void {
    if (this.#busy || this.#calls.length === 0) return;
    this.#busy = true;
    setImmediate(() => {
      const group = this.#next();
      void this.#send(group)
        .catch((error: unknown) => {
          for (const call of group) call.reject(error);
        })
        .then(() => {
          this.#busy = false;
          this.#soon();
        });
    });
  }

  #next(): PublishCall[] {
    let length = 0;
    const end = this.#calls.findIndex((call, at) => (length += call.length) > MAX_CHARACTERS && at > 0);
    return this.#calls.splice(0, end === -1 ? this.#calls.length : end);
  }

  /** Routes by the cached topology, and again by a fresh one if that was out of date. */
  async #send(group: PublishCall[]): Promise<void> {
    const { topologies, onPublished } = this.#options;
    for (let topology = await topologies.cached(); ; topology = await topologies.refresh()) {
      const routed = group.map((call) => ({ call, outcome: routeCopies(call.tasks, topology) }));
      const copies = routed.flatMap(({ outcome }) => ('copies' in outcome ? outcome.copies : []));
      const waiting = await this.#store({ version: topology.version, copies });
      if (!waiting) continue;
      for (const { call, outcome } of routed) {
        if ('copies' in outcome) call.resolve();
        else call.reject(outcome.error);
      }
      onPublished(waiting);
      return;
    }
  }

  /**
   * @returns the queues in which messages wait for a consumer; undefined if nothing was stored, and the messages must
   *   be routed again
   */
  async #store(publication: Publication): Promise<Set<string> | undefined> {
    const { database, fetchLoop } = this.#options;
    if (fetchLoop.canHandOver(publication)) return fetchLoop.handOver(publication);
    const [row] = await database.rows<{ published: boolean }>(PUBLISH, publicationParameters(publication));
    return row?.published ? queuesOf(publication) : undefined;
  }
}

function routeCopies(tasks: EncodedTask[], topology: StoredTopology): { copies: QueuedCopy[] } | { error: unknown } {
  try {
    const copies = tasks.flatMap(({ exchange, routingKey, line }) =>
      routeToQueues(topology, exchange, routingKey).map((queue) => ({
        queue,
        id: requireQueue(topology, queue).id,
        line,
      })),
    );
    return { copies };
  } catch (error) {
    return { error };
  }
}
