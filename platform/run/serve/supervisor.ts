import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Services } from './start-services.ts';
import type { Order, Watch } from './watch.ts';

/**
 * Starts and stops the services of a process as the database orders: they stop for `recover`, and for good after `move`. They
 * also start anew when the database may have gone back. Stores and log then still agree, but not with what a process remembers.
 */
export class Supervisor {
  readonly #watch: Watch;
  readonly #start: () => Promise<Services>;
  readonly #logger: Logger;
  readonly #first = Promise.withResolvers<Services>();
  #order: Order | 'stopping' | undefined;
  #services: Services | undefined;
  #hasStarted = false;
  #changing: Promise<void> | undefined;

  constructor(watch: Watch, start: () => Promise<Services>, logger: Logger) {
    this.#watch = watch;
    this.#start = start;
    this.#logger = logger;
  }

  /** The services, while they run. */
  get services(): Services | undefined {
    return this.#services;
  }

  /** Why the services do not run, while they do not. */
  get hold(): Exclude<Order, 'serve'> | 'starting' | 'stopping' {
    return this.#order === undefined || this.#order === 'serve' ? 'starting' : this.#order;
  }

  /** Resolves once the services have started, which a pause delays. @throws what their first start throws */
  start(): Promise<Services> {
    this.#watch.start((order) => this.#follow(order));
    return this.#first.promise;
  }

  /** @param callsWithinMs how long the running calls of workers may still take */
  async stop(callsWithinMs: number): Promise<void> {
    this.#order = 'stopping';
    await this.#changing;
    await this.#services?.finishCalls(callsWithinMs);
    await this.#stopServices().finally(() => this.#watch.stop());
    this.#first.reject(new Error('the process has stopped before its services started'));
  }

  #follow(order: Order): void {
    if (this.#order === 'stopping') return;
    if (order !== (this.#order ?? 'serve')) this.#logger.warn({ order }, NEWS[order]);
    this.#order = order;
    const isStale = this.#services !== undefined && this.#services.run !== this.#watch.run;
    const shouldRun = order === 'serve' && !isStale;
    if (this.#changing || shouldRun === (this.#services !== undefined)) return;
    if (isStale) this.#logger.warn({ order }, 'the database was restarted or replaced: the services start anew');
    this.#changing = this.#change(shouldRun).finally(() => (this.#changing = undefined));
  }

  /** Makes one change. If it fails, or the order has changed meanwhile, the next poll leads to another. */
  async #change(shouldRun: boolean): Promise<void> {
    try {
      if (shouldRun) {
        this.#services = await this.#start();
        this.#hasStarted = true;
        this.#first.resolve(this.#services);
      } else await this.#stopServices().finally(() => this.#watch.confirmStop());
    } catch (error) {
      if (this.#hasStarted) this.#logger.error({ err: error }, 'the services did not start or stop');
      else this.#first.reject(error);
    }
  }

  async #stopServices(): Promise<void> {
    const services = this.#services;
    this.#services = undefined;
    await services?.stop();
  }
}

const NEWS: Record<Order, string> = {
  serve: 'the services start again',
  paused: 'a command has asked for a pause: the services stop until it ends',
  moved: 'the system has moved to services: this process serves no more, and can be removed',
  restored:
    'the PostgreSQL cluster was restored, and may lack later writes: the services wait until `tradewind recover --topology kubernetes` has checked it',
};
