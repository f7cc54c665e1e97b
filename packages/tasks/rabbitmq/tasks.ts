import type { Clock } from '@tradewind/chassis/clock.ts';
import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Tasks } from '../port.ts';
import { SiftedLetters } from '../sift.ts';
import { RabbitConnection } from './connection.ts';
import { RabbitConsumers } from './consumers.ts';
import { rabbitTasksFeatures } from './features.ts';
import { countDeadLetters, readQueueDepths } from './queue-depths.ts';
import { DeadLetterQueues } from './dead-letters.ts';
import { ManagementApi } from './management.ts';
import { Mover } from './mover.ts';
import { RabbitPublisher } from './publisher.ts';
import { RequestChannel } from './request-channel.ts';
import { ConfirmedSender } from './sender.ts';
import { parseServerUrl } from './server.ts';
import { TopologyClient } from './topology-client.ts';

export interface RabbitTasksOptions {
  /** `amqp(s)://user:password@host:port/vhost`; RabbitMQ 4.0 or later. */
  url: string;
  /**
   * Origin of the management API, as `https://host:15671`, used with the URL's user, who needs the tag `management`.
   * Only `depths` asks it. Without it, `depths` names the queues that this client declared or consumes, `unsettled`
   * counts this client's own deliveries, and a queue without a leader seems empty.
   */
  management?: string;
  /** The CA certificate of the server and of the management API, as PEM text. Read at each connection. */
  tls?: { readonly ca?: string };
  /** The server lists the connections by this name. */
  name: string;
  clock: Clock;
  random: Random;
  logger?: Logger;
  /**
   * The heartbeat timeout, in seconds. The server drops a silent client after two to three timeouts, and the client a
   * silent server after one and a half. Below 5, servers and processes that are merely busy get dropped too. Default 5.
   */
  heartbeatS?: number;
  /**
   * The timeout of a request, of a confirmation, and of waiting while the server accepts no messages, in ms. Default 10
   * s.
   */
  timeoutMs?: number;
  watch?: WatchConnections | undefined;
}

const DEFAULTS = { heartbeatS: 5, timeoutMs: 10_000 };
/** The number of channels on which `depths` counts queues. */
const REQUEST_CHANNELS = 4;

/**
 * Opens the work queues on RabbitMQ.
 * @throws CodedError `tasks-unavailable` · `tasks-credentials-refused` · `tasks-forbidden` (the virtual host)
 */
export async function openRabbitTasks(options: RabbitTasksOptions): Promise<Tasks> {
  const {
    url,
    management: origin,
    tls,
    name,
    clock,
    random,
    logger,
    heartbeatS,
    timeoutMs,
  } = { ...DEFAULTS, ...options };
  const server = parseServerUrl(url, tls);
  const management = origin === undefined ? undefined : new ManagementApi(origin, server, timeoutMs);
  const shared = { clock, random, timeoutMs, ...(logger && { logger }) };
  // Publishing has its own connection: a server that is short of memory or disk stops reading from it, and settlements
  // must go on.
  const publishing = new RabbitConnection({ server, name: `${name} (publishing)`, heartbeatS, ...shared });
  const consuming = new RabbitConnection({ server, name, heartbeatS, ...shared });
  const opened = await Promise.allSettled([publishing.open(), consuming.open()]);
  const refused = opened.find((each) => each.status === 'rejected');
  if (refused) {
    await Promise.all([publishing.close(), consuming.close()]);
    throw refused.reason;
  }
  options.watch?.('rabbitmq', () => {
    const busy = [publishing, consuming].filter(({ isOpen }) => isOpen).length;
    return { busy, idle: 0, waiting: 0, lost: publishing.losses + consuming.losses };
  });
  const requestChannels = Array.from(
    { length: REQUEST_CHANNELS },
    () => new RequestChannel({ connection: consuming, clock, timeoutMs }),
  );
  const topologies = new TopologyClient(new RequestChannel({ connection: consuming, clock, timeoutMs }));
  const sender = (): ConfirmedSender => new ConfirmedSender({ connection: publishing, clock, timeoutMs });
  const mover = new Mover({ sender: sender(), topologies, clock, random });
  const publisher = new RabbitPublisher({ sender: sender(), serialSender: sender(), topologies });
  const consumers = new RabbitConsumers({ connection: consuming, topologies, mover, ...shared });
  const deadLetters = new DeadLetterQueues({ connection: consuming, mover, clock, timeoutMs });
  const close = async (): Promise<void> => {
    await consumers.close();
    await Promise.all([publishing.close(), consuming.close()]);
  };
  let closing: Promise<void> | undefined;
  return {
    features: rabbitTasksFeatures,
    declare: (topology) => topologies.declare(topology),
    publish: (messages) => publisher.publish(messages),
    consume: (queue, { prefetch }, handle) => consumers.consume(queue, prefetch, handle),
    depths: () =>
      readQueueDepths({
        topologies,
        requestChannels,
        unsettled: (queue) => consumers.unsettled(queue),
        ...(management && { management }),
      }),
    countDeadLetters: (queues) => countDeadLetters(queues, requestChannels),
    deadLetters: (queue, limit, sift) => deadLetters.list(queue, new SiftedLetters(limit, sift)),
    addDeadLetter: (queue, letter) => mover.addDeadLetter(queue, letter),
    redrive: (queue, ids) => deadLetters.redrive(queue, ids),
    discard: (queue, ids) => deadLetters.discard(queue, ids),
    close: () => (closing ??= close()),
  };
}
