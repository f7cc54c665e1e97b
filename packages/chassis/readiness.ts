import { CodedError } from '@tradewind/messages/errors.ts';
import type { Clock } from './clock.ts';
import type { Service } from './service.ts';
import type { MissingPart } from './service-report.ts';

const ASK_AGAIN_MS = 250;

/**
 * Tracks since when each reason for a service's unreadiness has applied. It has no timer: the reasons are updated on
 * each call, such as a Kubernetes readiness probe.
 */
export class Readiness {
  readonly #service: Pick<Service, 'unreadyReasons'>;
  readonly #clock: Clock;
  #since = new Map<string, number>();
  #readyAt = -Infinity;

  constructor(service: Pick<Service, 'unreadyReasons'>, clock: Clock) {
    this.#service = service;
    this.#clock = clock;
  }

  /**
   * Returns the reasons why the service is not ready, and never rejects.
   * @param options `readyForMs`: how long a service that was found ready is not asked again
   */
  async unreadyReasons({ readyForMs = 0 } = {}): Promise<string[]> {
    const askedAt = this.#clock.elapsed();
    if (askedAt - this.#readyAt < readyForMs) return [];
    const reasons = await this.#find();
    this.#readyAt = reasons.length === 0 ? askedAt : -Infinity;
    const now = this.#clock.now();
    this.#since = new Map(reasons.map((reason) => [reason, this.#since.get(reason) ?? now]));
    return reasons;
  }

  /** Waits for the start, and then while a service that was last found unready stays so. Both end after `withinMs`. */
  async untilReady(withinMs: number, started: AbortSignal): Promise<void> {
    const deadline = this.#clock.elapsed() + withinMs;
    await this.#clock.sleep(withinMs, started);
    while (this.#since.size > 0 && this.#clock.elapsed() + ASK_AGAIN_MS <= deadline)
      if ((await this.unreadyReasons()).length > 0) await this.#clock.sleep(ASK_AGAIN_MS);
  }

  async missing(): Promise<MissingPart[]> {
    await this.unreadyReasons();
    return [...this.#since].map(([reason, since]) => ({ reason, since: new Date(since).toISOString() }));
  }

  async #find(): Promise<string[]> {
    try {
      return await this.#service.unreadyReasons();
    } catch (error) {
      return [error instanceof CodedError ? error.code : 'internal'];
    }
  }
}
