import type { Clock } from '@tradewind/chassis/clock.ts';
import type { ConnectionCounts, WatchConnections } from '@tradewind/chassis/connections.ts';
import {
  BrokerConnectionError,
  type BrokerAddress,
  type ConnectToBroker,
  type BrokerConnection,
  type BrokerConnectionOptions,
} from './broker-connection.ts';

const REQUEST_TIMEOUT_MS = 10_000;
const DRAIN_POLL_MS = 5;

interface ConnectionPoolOptions {
  clock: Clock;
  connect: ConnectToBroker;
  connection: BrokerConnectionOptions;
}

/**
 * The connections of one log, by channel and broker. A broker answers the requests of a connection in order, so requests
 * that may wait (a fetch, joining a group) have a channel of their own.
 */
export class ConnectionPool {
  readonly #options: ConnectionPoolOptions;
  readonly #connections = new Map<string, Promise<BrokerConnection>>();
  /** Requests in flight on each open connection. */
  readonly #inFlight = new Map<BrokerConnection, number>();
  #lost = 0;
  #closed = false;

  constructor(options: ConnectionPoolOptions) {
    this.#options = options;
  }

  showTo(watch: WatchConnections | undefined): void {
    watch?.('kafka', () => this.#counts);
  }

  get #counts(): ConnectionCounts {
    const open = [...this.#inFlight].filter(([connection]) => connection.open);
    const busy = open.filter(([, requests]) => requests > 0).length;
    return { busy, idle: open.length - busy, waiting: 0, lost: this.#lost };
  }

  /** Sends a request. A timeout closes the connection. @throws BrokerConnectionError */
  async call<Answered>(
    channel: string,
    address: BrokerAddress,
    ask: (connection: BrokerConnection) => Promise<Answered>,
    withinMs = REQUEST_TIMEOUT_MS,
  ): Promise<Answered> {
    const connection = await this.#to(channel, address);
    this.#count(connection, 1);
    return new Promise((resolve, reject) => {
      const cancel = this.#options.clock.after(withinMs, () => {
        connection.close();
        reject(
          new BrokerConnectionError(
            'disconnected',
            `${address.host}:${address.port} did not answer within ${withinMs} ms`,
          ),
        );
      });
      ask(connection)
        .then(resolve, reject)
        .finally(() => {
          cancel();
          this.#count(connection, -1);
        });
    });
  }

  /** Closes the connections of all channels with this prefix. */
  closeChannels(channels: string): void {
    for (const [name, connection] of this.#connections)
      if (name.startsWith(channels)) {
        this.#connections.delete(name);
        void connection.then(
          (opened) => {
            opened.close();
            this.#inFlight.delete(opened);
          },
          () => undefined,
        );
      }
  }

  close(): void {
    this.#closed = true;
    this.closeChannels('');
  }

  #count(connection: BrokerConnection, more: number): void {
    if (connection.open) this.#inFlight.set(connection, (this.#inFlight.get(connection) ?? 0) + more);
    else this.#inFlight.delete(connection);
  }

  #isUsable({ open, replaceAt }: BrokerConnection): boolean {
    return open && (replaceAt === undefined || this.#options.clock.elapsed() < replaceAt);
  }

  /** Opens a connection once the former one has had all its answers, so that requests keep their order. */
  async #replace(former: BrokerConnection | undefined, address: BrokerAddress): Promise<BrokerConnection> {
    const { clock, connect, connection } = this.#options;
    if (former) {
      while (former.open && this.#inFlight.get(former)) await clock.sleep(DRAIN_POLL_MS);
      if (former.open) former.close();
      else this.#lost += 1;
      this.#inFlight.delete(former);
    }
    return connect(address, connection);
  }

  async #to(channel: string, address: BrokerAddress): Promise<BrokerConnection> {
    if (this.#closed) throw new BrokerConnectionError('disconnected', 'the log was closed');
    const name = `${channel} ${address.host}:${address.port}`;
    const known = this.#connections.get(name);
    const former = await known;
    if (former && this.#isUsable(former)) return former;
    // Another call may have reconnected while this one waited.
    const present = this.#connections.get(name);
    if (present && present !== known) return this.#to(channel, address);
    const opening = this.#replace(former, address);
    this.#connections.set(name, opening);
    try {
      return await opening;
    } catch (error) {
      if (this.#connections.get(name) === opening) this.#connections.delete(name);
      throw error;
    }
  }
}
