import { request as plainRequest } from 'node:http';
import { request as secureRequest } from 'node:https';
import { tasksErrors } from '../port.ts';
import { unavailableError } from './failure.ts';
import type { RabbitServerAddress } from './server.ts';

/** A queue as the management API lists it. */
export interface ListedQueue {
  name: string;
  arguments: Record<string, unknown>;
  /**
   * The message counts at the queue's last statistics tick, every 5 s by default. They are absent while the queue has
   * no leader.
   */
  messages?: { ready: number; unacknowledged: number };
}

/** The fields of the API's response that are used here. */
interface QueueEntry {
  name: string;
  arguments: Record<string, unknown>;
  /** For a quorum queue, the node of its leader, which may be down, and the nodes that run a member. */
  leader?: string;
  online?: string[];
  messages_ready?: number;
  messages_unacknowledged?: number;
  message_stats?: { ack?: number; deliver_no_ack?: number };
}

/** The management API, for what AMQP cannot tell: which queues there are, and how many deliveries others have. */
export class ManagementApi {
  readonly #origin: URL;
  readonly #server: RabbitServerAddress;
  readonly #timeoutMs: number;

  /**
   * @param origin the API's origin, such as `https://host:15671`
   * @throws TypeError when it is not a URL
   */
  constructor(origin: string, server: RabbitServerAddress, timeoutMs: number) {
    this.#origin = new URL(origin);
    this.#server = server;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Lists all queues with their counts.
   * @throws CodedError `tasks-unavailable` · `tasks-credentials-refused` · `tasks-forbidden`
   */
  async listQueues(): Promise<ListedQueue[]> {
    // Neither request needs the statistics, which a server may not collect. The list with totals omits queues without a
    // leader, so a second list supplies all names.
    const [all, counted] = await Promise.all([
      this.#list('disable_stats=true'),
      this.#list('disable_stats=true&enable_queue_totals=true'),
    ]);
    const totals = new Map(counted.map((queue) => [queue.name, queue]));
    return all.map((queue) => {
      const total = hasLeader(queue) ? totals.get(queue.name) : undefined;
      return {
        name: queue.name,
        arguments: queue.arguments,
        ...(total && { messages: messagesOf(total) }),
      };
    });
  }

  /**
   * Counts the messages of one queue, as `listQueues` does.
   * @throws CodedError as `listQueues` · `queue-unknown`
   */
  async countMessages(queue: string): Promise<ListedQueue['messages']> {
    const entry = await this.#find(queue, 'disable_stats=true&enable_queue_totals=true');
    return hasLeader(entry) ? messagesOf(entry) : undefined;
  }

  /**
   * Returns how many messages a queue's consumers have handled since the server began to count. By default the figure
   * is updated every 5 s. It is 0 on a server that keeps no statistics.
   * @throws CodedError as `countMessages`
   */
  async countHandled(queue: string): Promise<number> {
    const { message_stats: { ack = 0, deliver_no_ack = 0 } = {} } = await this.#find(queue, 'columns=message_stats');
    return ack + deliver_no_ack;
  }

  async #find(queue: string, query: string): Promise<QueueEntry> {
    const [vhost, name] = [this.#server.vhost, queue].map(encodeURIComponent);
    return JSON.parse(await this.#get(`/api/queues/${vhost}/${name}?${query}`)) as QueueEntry;
  }

  async #list(query: string): Promise<QueueEntry[]> {
    return JSON.parse(
      await this.#get(`/api/queues/${encodeURIComponent(this.#server.vhost)}?${query}`),
    ) as QueueEntry[];
  }

  async #get(path: string): Promise<string> {
    const { user, password, tls } = this.#server;
    const send = this.#origin.protocol === 'https:' ? secureRequest : plainRequest;
    return new Promise((resolve, reject) => {
      const request = send(
        new URL(path, this.#origin),
        { auth: `${user}:${password}`, timeout: this.#timeoutMs, ca: tls?.ca },
        (response) => {
          const parts: Buffer[] = [];
          response.on('data', (part: Buffer) => parts.push(part));
          response.on('error', (error) => reject(unavailableError('the management API broke off', error)));
          response.on('end', () =>
            response.statusCode === 200
              ? resolve(Buffer.concat(parts).toString())
              : reject(errorOfStatus(response.statusCode)),
          );
        },
      );
      request.on('timeout', () => request.destroy(new Error(`no answer within ${this.#timeoutMs} ms`)));
      request.on('error', (error: NodeJS.ErrnoException) => {
        // The server may close an idle connection just as a request takes it.
        if (request.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE')) resolve(this.#get(path));
        else reject(unavailableError(`the management API does not answer: ${error.message}`, error));
      });
      request.end();
    });
  }
}

function messagesOf({ messages_ready: ready = 0, messages_unacknowledged: unacknowledged = 0 }: QueueEntry) {
  return { ready, unacknowledged };
}

function hasLeader({ leader, online }: QueueEntry): boolean {
  return leader === undefined || online === undefined || online.includes(leader);
}

function errorOfStatus(status: number | undefined): Error {
  if (status === 401)
    return tasksErrors.error(
      'tasks-credentials-refused',
      'the management API refuses the user or its password, or the user has no tag for it',
    );
  if (status === 404) return tasksErrors.error('queue-unknown', 'the management API knows no such queue');
  if (status === 403) return tasksErrors.error('tasks-forbidden', 'the management API refuses this user');
  return unavailableError(`the management API answers ${status ?? 'nothing'}`);
}
