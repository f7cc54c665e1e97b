import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { reloadingAuthority } from '@tradewind/host/certificate-authority.ts';
import { requireSetting } from '@tradewind/host/config.ts';
import { tasksErrors } from '@tradewind/tasks/port.ts';
import { RabbitConnection } from '@tradewind/tasks/rabbitmq/connection.ts';
import { ManagementApi, type ListedQueue } from '@tradewind/tasks/rabbitmq/management.ts';
import { RequestChannel } from '@tradewind/tasks/rabbitmq/request-channel.ts';
import { parseServerUrl } from '@tradewind/tasks/rabbitmq/server.ts';
import type { RabbitConfig } from '../config.ts';
import { OpenedLate } from './opened-late.ts';

/** Reads the message counts of RabbitMQ queues. */
export interface QueueReader {
  /**
   * Messages that wait for a consumer at this moment.
   * @returns undefined when this user may not ask
   * @throws when there is no such queue, or no answer
   */
  countReady(queue: string): Promise<number | undefined>;
  /**
   * Counts all messages from the server's statistics, which are up to 5 s old by default.
   * @returns undefined while the queue has no leader
   * @throws as `countReady`
   */
  countMessages(queue: string): Promise<ListedQueue['messages']>;
  /**
   * Counts the handled messages from the server's statistics.
   * @throws as `countReady`
   */
  countHandled(queue: string): Promise<number>;
}

const ANSWER_WITHIN_MS = 3_000;
const HEARTBEAT_S = 5;

/**
 * Reads the ready count over AMQP, where it is current, and the other counts from the management API. It declares,
 * consumes and changes nothing.
 */
export class RabbitQueueReader implements QueueReader {
  readonly #opened: OpenedLate<{ requests: RequestChannel; management: ManagementApi; close(): Promise<void> }>;

  /** @param name the connection name that RabbitMQ shows */
  constructor(name: string, config: RabbitConfig, runtime: ServiceRuntime) {
    this.#opened = new OpenedLate(async () => {
      const server = serverOf(config);
      const options = { clock: runtime.clock, timeoutMs: ANSWER_WITHIN_MS };
      const connection = new RabbitConnection({ ...runtime, ...options, server, name, heartbeatS: HEARTBEAT_S });
      const management = new ManagementApi(managementUrl(config), server, ANSWER_WITHIN_MS);
      await connection.open();
      return { requests: new RequestChannel({ ...options, connection }), management, close: () => connection.close() };
    }, runtime.clock);
  }

  async countReady(queue: string): Promise<number | undefined> {
    const { requests } = await this.#opened.get();
    try {
      const found = await requests.find((channel) => channel.checkQueue(queue));
      if (found === undefined) throw new Error(`there is no queue ${queue}`);
      return found === 'locked' ? undefined : found.messageCount;
    } catch (error) {
      if (tasksErrors.is(error, 'tasks-forbidden')) return undefined;
      throw error;
    }
  }

  async countMessages(queue: string): Promise<ListedQueue['messages']> {
    return (await this.#opened.get()).management.countMessages(queue);
  }

  async countHandled(queue: string): Promise<number> {
    return (await this.#opened.get()).management.countHandled(queue);
  }

  close(): Promise<void> {
    return this.#opened.close();
  }
}

function serverOf(config: RabbitConfig) {
  const url = requireSetting(config, 'RABBITMQ_URL');
  const file = config.RABBITMQ_CA_FILE;
  return parseServerUrl(url, file === undefined ? undefined : reloadingAuthority('RABBITMQ_CA_FILE', file));
}

function managementUrl({ RABBITMQ_MANAGEMENT_URL: url, RABBITMQ_URL = '' }: RabbitConfig): string {
  const { protocol, hostname } = new URL(RABBITMQ_URL);
  return url ?? (protocol === 'amqps:' ? `https://${hostname}:15671` : `http://${hostname}:15672`);
}
