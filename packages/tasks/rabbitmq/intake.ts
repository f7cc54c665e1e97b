import type { Topology } from '../port.ts';
import { RabbitConnection } from './connection.ts';
import { asTasksError, unavailableError } from './failure.ts';
import { encodeHeld, type HeldTask } from './held-task.ts';
import { bucketForDelay, deadQueue } from './layout.ts';
import { RequestChannel } from './request-channel.ts';
import { ConfirmedSender } from './sender.ts';
import { parseServerUrl } from './server.ts';
import type { RabbitTasksOptions } from './tasks.ts';
import { TopologyClient } from './topology-client.ts';

/** Takes over the tasks of another work queue. */
export interface TaskIntake {
  /** Counts the ready and dead messages of a queue, which need not exist. */
  count(queue: string): Promise<number>;
  declare(topology: Topology): Promise<void>;
  /** Deletes the ready, delayed and dead messages of all queues that this intake has declared. */
  clear(): Promise<void>;
  /** Stores each task in its own queue only, whatever else is bound to its exchange. */
  put(tasks: HeldTask[]): Promise<void>;
  close(): Promise<void>;
}

const HEARTBEAT_S = 30;
const TIMEOUT_MS = 10_000;

/**
 * Opens an intake on RabbitMQ. The user needs the rights of the service that owns the queues.
 * @throws CodedError `tasks-unavailable` · `tasks-credentials-refused` · `tasks-forbidden`
 */
export async function openRabbitIntake({
  url,
  tls,
  ...world
}: Pick<RabbitTasksOptions, 'url' | 'tls' | 'name' | 'clock' | 'random'>): Promise<TaskIntake> {
  const shared = { ...world, timeoutMs: TIMEOUT_MS };
  const connection = new RabbitConnection({ server: parseServerUrl(url, tls), heartbeatS: HEARTBEAT_S, ...shared });
  await connection.open();
  const requests = new RequestChannel({ connection, ...shared });
  const topologies = new TopologyClient(requests);
  const sender = new ConfirmedSender({ connection, ...shared });
  const countOne = async (name: string) => {
    const found = await requests.find((channel) => channel.checkQueue(name));
    return typeof found === 'object' ? found.messageCount : 0;
  };
  return {
    count: async (queue) => (await countOne(queue)) + (await countOne(deadQueue(queue))),
    declare: (topology) => topologies.declare(topology),
    async clear() {
      // Retry queues come first, since their messages move on by themselves.
      const own = [...topologies.queues.keys()].flatMap((queue) => [queue, deadQueue(queue)]);
      for (const name of [...topologies.retryQueues.map((each) => each.name), ...own])
        await requests.find((channel) => channel.purgeQueue(name));
    },
    async put(tasks) {
      for (const { queue, place } of tasks) {
        const bucket = place.type === 'delayed' && bucketForDelay(place.delayMs);
        if (bucket && !topologies.hasRetryQueue(queue, bucket)) await topologies.createRetryQueue(queue, bucket);
      }
      const [returned] = await sender.send(tasks.map(encodeHeld)).catch((error: unknown) => {
        throw asTasksError(error);
      });
      if (returned) throw unavailableError(`nothing is bound to ${returned.exchange}: the queue is gone`);
    },
    close: () => connection.close(),
  };
}
