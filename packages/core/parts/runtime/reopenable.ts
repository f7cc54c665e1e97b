import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';

const RETRY_MS = 1_000;

/**
 * Holds a running resource, such as a subscription, that can be stopped and opened again. Requests to open and to stop
 * are carried out in order.
 */
export class Reopenable<Running extends Stoppable> {
  readonly #open: () => Promise<Running>;
  readonly #runtime: Pick<ServiceRuntime, 'clock' | 'logger'>;
  #running: Running | undefined;
  /** This controller is aborted whenever the resource should not run. */
  #wanted = new AbortController();
  readonly #turns = new KeyedQueue();

  constructor(open: () => Promise<Running>, runtime: Pick<ServiceRuntime, 'clock' | 'logger'>) {
    this.#open = open;
    this.#runtime = runtime;
    this.#wanted.abort();
  }

  get running(): Running | undefined {
    return this.#running;
  }

  /**
   * Opens the resource, without retrying.
   * @throws what `open` throws
   */
  open(): Promise<void> {
    this.#wanted = new AbortController();
    return this.#turns.run([''], async () => void (this.#running ??= await this.#open()));
  }

  /** Opens the resource in the background, and retries until that works or `stop` is called. */
  resume(): void {
    if (!this.#wanted.signal.aborted) return;
    const { clock, logger } = this.#runtime;
    const { signal } = (this.#wanted = new AbortController());
    void this.#turns.run([''], async () => {
      while (!signal.aborted && !this.#running)
        this.#running = await this.#open().catch(async (err: unknown) => {
          logger.warn({ err }, 'a part of the service cannot start yet');
          await clock.sleep(RETRY_MS, signal);
          return undefined;
        });
    });
  }

  stop(): Promise<void> {
    this.#wanted.abort();
    return this.#turns.run([''], async () => {
      const running = this.#running;
      this.#running = undefined;
      await running?.stop();
    });
  }

  /** Stops the resource in the background. */
  pause(): void {
    this.stop().catch((err: unknown) =>
      this.#runtime.logger.warn({ err }, 'a part of the service did not stop cleanly'),
    );
  }
}
