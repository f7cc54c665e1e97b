import { tasksErrors, type Task } from '../port.ts';
import { asTasksError, refusedExchange, unavailableError } from './failure.ts';
import { ChannelClosed, type ConfirmedSender } from './sender.ts';
import type { TopologyClient } from './topology-client.ts';
import { encodeOutgoing, type OutgoingMessage } from './message-codec.ts';

/** The most resends of a call whose channel the server closed because of another call's message. */
const MAX_RESENDS = 3;

interface Options {
  /** The sender for exchanges that have accepted a message of this client. */
  sender: ConfirmedSender;
  /**
   * The sender for exchanges that have not accepted a message yet. It sends one call at a time, since a refusal closes
   * the channel, and fails all messages in flight.
   */
  serialSender: ConfirmedSender;
  topologies: TopologyClient;
}

/** Publishes, and finds out which message the server refused. */
export class RabbitPublisher {
  readonly #options: Options;
  readonly #accepted = new Set<string>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: Options) {
    this.#options = options;
  }

  async publish(tasks: Task[]): Promise<void> {
    const { topologies } = this.#options;
    const messages = tasks.map(encodeOutgoing);
    const mandatory = new Map<string, boolean>();
    for (const { exchange } of tasks)
      if (!mandatory.has(exchange)) mandatory.set(exchange, mustBeRouted(await topologies.findExchange(exchange)));
    for (const { exchange, options } of messages) options.mandatory = mandatory.get(exchange) === true;
    for (const { exchange, routingKey } of await this.#send([...mandatory.keys()], messages))
      if ((await topologies.findExchangeKind(exchange)) === 'direct')
        throw tasksErrors.error('unroutable', `${exchange} has no binding for ${routingKey}`);
  }

  async #send(exchanges: string[], messages: OutgoingMessage[]): Promise<OutgoingMessage[]> {
    for (let sent = 0; sent <= MAX_RESENDS; sent += 1) {
      try {
        const returned = await this.#sendBy(exchanges, messages);
        for (const exchange of exchanges) this.#accepted.add(exchange);
        return returned;
      } catch (error) {
        this.#throwUnlessForeign(error, messages);
      }
    }
    throw unavailableError('the server keeps closing the channel over what others publish');
  }

  #sendBy(exchanges: string[], messages: OutgoingMessage[]): Promise<OutgoingMessage[]> {
    const { sender, serialSender } = this.#options;
    if (exchanges.every((exchange) => this.#accepted.has(exchange))) return sender.send(messages);
    const sending = this.#last.then(() => serialSender.send(messages));
    this.#last = sending.catch(() => undefined);
    return sending;
  }

  /**
   * Rethrows a publish error, unless the server closed the channel because of another call's message: then this call
   * may send again.
   */
  #throwUnlessForeign(error: unknown, messages: OutgoingMessage[]): void {
    if (!(error instanceof ChannelClosed)) throw asTasksError(error);
    const refused = refusedExchange(error.refusal);
    if (refused !== undefined) {
      this.#accepted.delete(refused);
      this.#options.topologies.forgetExchange(refused);
    }
    if (isTooLarge(error, messages))
      throw tasksErrors.error('message-too-large', error.message, { cause: error.cause });
    if (messages.some(({ exchange }) => exchange === refused)) throw asTasksError(error.cause);
  }
}

function mustBeRouted(kind: string): boolean {
  return kind === 'direct' || kind === 'unknown';
}

function isTooLarge({ refusal }: ChannelClosed, messages: OutgoingMessage[]): boolean {
  const size = /message size (\d+)/.exec(refusal.message)?.[1];
  return messages.some(({ content }) => String(content.length) === size);
}
