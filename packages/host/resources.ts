import { watchConnections, type WatchConnections } from '@tradewind/chassis/connections.ts';
import { SharedPool } from '@tradewind/chassis/postgres/shared/pool.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import { Registry } from 'prom-client';
import { retryUntilOpen, type StartupRetryWindow } from './startup-retry.ts';
import { awaitMove } from './postgres/await-move.ts';
import { checkDatabase } from './postgres/check-database.ts';
import { passFence } from './postgres/pass-fence.ts';

interface Closable {
  close(): unknown;
}

/**
 * Manages the adapters that a service's process opens. Opening is retried while a server does not answer, and they are
 * closed in reverse order.
 */
export class ServiceResources {
  /** The service's name. */
  readonly name: string;
  readonly runtime: ServiceRuntime;
  readonly wakeup: Wakeup;
  /** Is aborted if the process is to stop while it starts. */
  readonly signal: AbortSignal;
  readonly #retryWindow: StartupRetryWindow;
  /** `answering` has the URLs of the databases whose last connection has succeeded. */
  #shared: { opened: Closable[]; answering: Set<string>; watch?: WatchConnections } = {
    opened: [],
    answering: new Set(),
  };

  /** @param wakeup is shared where several services are in one process. */
  constructor(name: string, world: ServiceRuntime, retryWindow: StartupRetryWindow, wakeup = localWakeup()) {
    this.wakeup = wakeup;
    this.name = name;
    this.runtime = world;
    this.signal = retryWindow.signal;
    this.#retryWindow = retryWindow;
  }

  /** Returns these resources with another runtime and wakeup. What is opened through the result is closed with these. */
  within(runtime: ServiceRuntime, wakeup: Wakeup): ServiceResources {
    const view = new ServiceResources(this.name, runtime, this.#retryWindow, wakeup);
    view.#shared = this.#shared;
    return view;
  }

  get watch(): WatchConnections {
    return (this.#shared.watch ??= watchConnections(this.runtime.metrics));
  }

  /**
   * Opens an adapter, which `close` closes.
   * @param what the adapter reaches, for messages.
   * @throws CodedError `server-refused` · `server-unreachable`
   */
  async open<T extends Closable>(what: string, open: () => Promise<T>): Promise<T> {
    const opened = await this.retry(what, open);
    this.#shared.opened.push(opened);
    return opened;
  }

  /**
   * Runs `work`, and repeats it while a server does not answer.
   * @throws as `open`
   */
  retry<T>(what: string, work: () => Promise<T>): Promise<T> {
    return retryUntilOpen(what, work, this.#retryWindow);
  }

  /**
   * Opens an adapter on a database, which is checked first: adapters do not tell a refusal from an outage. A database that has
   * answered before, as that of a shared pool has, is checked only if the adapter fails, since each connection delays the start.
   */
  openDatabase<T extends Closable>(url: string, open: (url: string) => Promise<T>): Promise<T> {
    return this.open('PostgreSQL', async () => {
      const hasAnswered = this.#shared.answering.delete(url) || SharedPool.of(url) !== undefined;
      if (!hasAnswered) await checkDatabase(url);
      const opened = await open(url).catch(async (error: unknown) => {
        if (hasAnswered) await checkDatabase(url);
        throw error;
      });
      this.#shared.answering.add(url);
      return opened;
    });
  }

  /** Waits while `tradewind move` is filling a database. @throws as `open` */
  async awaitMove(url: string): Promise<void> {
    await this.retry('PostgreSQL', () => awaitMove(url, this.#retryWindow));
    this.#shared.answering.add(url);
  }

  /**
   * Raises the fences of databases that an earlier release may still write to, once `rehearse` has opened what the
   * service needs. Its resources and metrics are not those of the process.
   * @throws as `passFence`
   */
  async passFence(urls: string[], rehearse: (resources: ServiceResources) => Promise<void>): Promise<void> {
    const trial = new ServiceResources(this.name, { ...this.runtime, metrics: new Registry() }, this.#retryWindow);
    await passFence(urls, () => rehearse(trial).finally(() => trial.close()), this.#retryWindow);
  }

  /** Closes every adapter, even if one fails. @throws the first error */
  async close(): Promise<void> {
    this.#shared.answering.clear();
    let failure: { error: unknown } | undefined;
    for (const each of this.#shared.opened.splice(0).reverse()) {
      try {
        await each.close();
      } catch (error) {
        failure ??= { error };
      }
    }
    if (failure) throw failure.error;
  }
}
