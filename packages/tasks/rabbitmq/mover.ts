import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { ConsumeMessage, GetMessage } from 'amqplib';
import type { DeadLetter } from '../port.ts';
import type { Settlement } from '../settlement.ts';
import { asTasksError, unavailableError } from './failure.ts';
import { encodeHeld } from './held-task.ts';
import { bucketForDelay, encodeExpiration, moveTarget, type MoveKey } from './layout.ts';
import { ChannelClosed, type ConfirmedSender } from './sender.ts';
import type { TopologyClient } from './topology-client.ts';
import {
  deadLetterHeaders,
  moveHeaders,
  moveOptions,
  redriveHeaders,
  type DecodedDelivery,
  type OutgoingMessage,
} from './message-codec.ts';

interface Options {
  sender: ConfirmedSender;
  topologies: TopologyClient;
  clock: Clock;
  random: Random;
}

/** A delivery whose message is to move. The caller acknowledges it when the copy is stored. */
export interface MovableDelivery {
  message: ConsumeMessage;
  decoded: DecodedDelivery;
}

/** Moves messages between a queue, its retry queues and its dead messages. Resolves when the copy is stored. */
export class Mover {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  async retry(
    { message, decoded }: MovableDelivery,
    { delayMs, attempt, retries, reason }: Extract<Settlement, { type: 'again' }>,
  ): Promise<void> {
    const { topologies } = this.#options;
    const { queue } = decoded.delivery;
    const bucket = bucketForDelay(delayMs);
    if (!topologies.hasRetryQueue(queue, bucket)) await topologies.createRetryQueue(queue, bucket);
    const options = {
      ...moveOptions(message, moveHeaders(decoded, reason, { attempt, retries })),
      expiration: encodeExpiration(delayMs),
    };
    const moved = [{ ...this.#targetOf(queue, `${bucket}`), content: message.content, options }];
    if ((await this.#send(moved)).length === 0) return;
    // The retry queue was deleted, or the server lost it with its disk.
    await topologies.createRetryQueue(queue, bucket);
    await this.#sendAll(moved);
  }

  async deadLetter(
    { message, decoded }: MovableDelivery,
    { attempts, reason }: Extract<Settlement, { type: 'dead' }>,
  ): Promise<void> {
    const { clock, random } = this.#options;
    const headers = {
      ...moveHeaders(decoded, reason, { attempt: attempts, retries: decoded.retries }),
      ...deadLetterHeaders(random.id(), clock.now()),
    };
    await this.#sendAll([
      {
        ...this.#targetOf(decoded.delivery.queue, 'dead'),
        content: message.content,
        options: moveOptions(message, headers),
      },
    ]);
  }

  async addDeadLetter(queue: string, { attempts, ...letter }: Omit<DeadLetter, 'id' | 'at'>): Promise<void> {
    const { clock, random } = this.#options;
    const counts = { attempt: attempts, retries: attempts - 1, redelivered: false };
    await this.#sendAll([
      encodeHeld({ ...letter, queue, ...counts, place: { type: 'dead', id: random.id(), at: clock.now() } }),
    ]);
  }

  /** Puts dead messages back at the end of their queue. */
  async redrive(queue: string, messages: GetMessage[]): Promise<void> {
    await this.#sendAll(
      messages.map((message) => ({
        ...this.#targetOf(queue, 'due'),
        content: message.content,
        options: moveOptions(message, redriveHeaders(message)),
      })),
    );
  }

  #targetOf(queue: string, key: MoveKey): { exchange: string; routingKey: string } {
    return moveTarget(queue, key, this.#options.topologies.queues.get(queue)?.temporary === true);
  }

  async #sendAll(messages: OutgoingMessage[]): Promise<void> {
    const [first] = await this.#send(messages);
    if (first)
      throw unavailableError(`nothing is bound to ${first.exchange} by ${first.routingKey}: the queue is gone`);
  }

  async #send(messages: OutgoingMessage[]): Promise<OutgoingMessage[]> {
    try {
      return await this.#options.sender.send(messages);
    } catch (error) {
      throw asTasksError(error instanceof ChannelClosed ? error.cause : error);
    }
  }
}
