import type { Channel, GetMessage } from 'amqplib';
import { Batch } from '@tradewind/chassis/bytes/page.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { DeadLetter } from '../port.ts';
import type { SiftedLetters } from '../sift.ts';
import { queueUnknownError } from '../topology.ts';
import type { RabbitConnection } from './connection.ts';
import { asTasksError, refusalOf } from './failure.ts';
import { deadQueue } from './layout.ts';
import type { Mover } from './mover.ts';
import { withTimeout, settledWithin } from './timeouts.ts';
import { deadLetterId, decodeDeadLetter } from './message-codec.ts';

interface Options {
  connection: RabbitConnection;
  mover: Mover;
  clock: Clock;
  /** The timeout of one request, in ms. */
  timeoutMs: number;
}

/** The result of reading dead letters, and how many of them left the queue meanwhile. */
interface BrowseResult<Result> {
  result: Result;
  removed: number;
}

/** A channel that reads dead letters, and has already fetched the first one. */
interface Browse {
  channel: Channel;
  /** How many dead letters there are, the first one included. */
  total: number;
  first: GetMessage | false;
}

const REDRIVE_BATCH = 100;
const MAX_TRIES = 20;
const NEXT_TRY_MS = 25;

/**
 * Reads dead letters by fetching them unacknowledged, and then letting the server requeue them. Callers take turns,
 * since the messages are invisible meanwhile. This needs only the right to read, whereas for a passive declaration some
 * servers want the right to create and delete the queue.
 */
export class DeadLetterQueues {
  readonly #options: Options;
  /**
   * The number of dead letters that each queue should have once the last read's messages are requeued. The server
   * requeues them in order shortly after the channel closes; a nack would reverse their order.
   */
  readonly #expected = new Map<string, number>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: Options) {
    this.#options = options;
  }

  async list(queue: string, list: SiftedLetters): Promise<DeadLetter[]> {
    return this.#browse(queue, async (browse) => {
      for await (const message of this.#messages(browse, queue)) if (!list.add(decodeDeadLetter(message))) break;
      return { result: list.kept, removed: 0 };
    });
  }

  /**
   * Moves dead letters back to their queue. Each is acknowledged once its copy is stored, so it may be duplicated but
   * never lost.
   */
  async redrive(queue: string, ids: string[] | undefined): Promise<number> {
    const chosen = ids && new Set(ids);
    return this.#browse(queue, async (browse) => {
      let redriven = 0;
      const putBack = async (messages: GetMessage[]): Promise<void> => {
        await this.#options.mover.redrive(queue, messages);
        for (const message of messages) browse.channel.ack(message);
        redriven += messages.length;
      };
      const batch = new Batch<GetMessage>(REDRIVE_BATCH);
      for await (const message of this.#messages(browse, queue)) {
        if (!chosen || chosen.has(deadLetterId(message))) batch.add(message);
        if (batch.isFull) await putBack(batch.take());
      }
      await putBack(batch.take());
      return { result: redriven, removed: redriven };
    });
  }

  async discard(queue: string, ids: string[]): Promise<number> {
    const chosen = new Set(ids);
    return this.#browse(queue, async (browse) => {
      let removed = 0;
      for await (const message of this.#messages(browse, queue))
        if (chosen.has(deadLetterId(message))) {
          browse.channel.ack(message);
          removed += 1;
        }
      return { result: removed, removed };
    });
  }

  #browse<Result>(queue: string, read: (browse: Browse) => Promise<BrowseResult<Result>>): Promise<Result> {
    const result = this.#last
      .then(() => this.#browseNow(queue, read))
      .catch((error: unknown) => {
        throw refusalOf(error).code === 404 ? queueUnknownError(queue) : asTasksError(error);
      });
    this.#last = result.catch(() => undefined);
    return result;
  }

  async #browseNow<Result>(queue: string, read: (browse: Browse) => Promise<BrowseResult<Result>>): Promise<Result> {
    const browse = await this.#begin(queue);
    try {
      const { result, removed } = await read(browse);
      this.#expected.set(queue, browse.total - removed);
      return result;
    } finally {
      await this.#close(browse.channel); // The work is done, whatever the response to the close.
    }
  }

  /**
   * Begins reading a queue's dead letters. It tries a few times until those of an earlier read are requeued, and then
   * assumes that another client has taken them. A message that was fetched too early is requeued after those, and keeps
   * that place.
   */
  async #begin(queue: string): Promise<Browse> {
    for (let tries = 1; ; tries += 1) {
      const channel = await this.#options.connection.channel();
      try {
        const first = await this.#get(channel, queue);
        const total = first ? first.fields.messageCount + 1 : 0;
        if (total >= (this.#expected.get(queue) ?? 0) || tries === MAX_TRIES) return { channel, total, first };
      } catch (error) {
        await this.#close(channel);
        throw error;
      }
      await this.#options.clock.sleep(NEXT_TRY_MS);
      await this.#close(channel);
      await this.#options.clock.sleep(NEXT_TRY_MS);
    }
  }

  /** Yields the dead letters that were there at the beginning. Later ones stay in the queue. */
  async *#messages({ channel, total, first }: Browse, queue: string): AsyncGenerator<GetMessage> {
    let message = first;
    for (let taken = 1; message; taken += 1) {
      yield message;
      message = taken < total && (await this.#get(channel, queue));
    }
  }

  #get(channel: Channel, queue: string): Promise<GetMessage | false> {
    const { clock, timeoutMs } = this.#options;
    return withTimeout(clock, timeoutMs, channel.get(deadQueue(queue)));
  }

  #close(channel: Channel): Promise<void> {
    const { clock, timeoutMs } = this.#options;
    return settledWithin(clock, timeoutMs, channel.close());
  }
}
