import type { Clock } from '@tradewind/chassis/clock.ts';
import { Expectation } from '@tradewind/chassis/hints/expectation.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { pauseOf } from '@tradewind/chassis/scheduler/job.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { changesPath, type ChangesPage, type Subject } from '@tradewind/core/http/runtime/live/protocol.ts';
import { pollInterval } from '../http/poll-interval.ts';

/**
 * Without hints, a pause between polls is a quarter of the time since the last change, within these bounds. The least pause
 * also holds between hints, so that a busy source is asked no more often than that.
 */
const PAUSE = { share: 0.25, minMs: 50, maxMs: 250 };
/** While the system rests, it is still polled this often, since the notice that ends a rest may get lost. */
const RESTING_PAUSE_MS = 2_000;
const ANSWER_WITHIN_MS = 5_000;

/** Failed reads are repeated after a pause, so that they open no circuit breaker. After this many in a row, the streams end. */
export const RETRY = { pauseMs: 1_000, attempts: 15 };

export type Changed = ReadonlySet<Subject> | 'all';

export interface Follower {
  notice(changed: Changed): void;
  /** Called when changes cannot be found out for a long time. */
  end(): void;
}

export interface FeedOptions {
  http: HttpClient;
  clock: Clock;
  logger: Logger;
  wakeup?: Wakeup | undefined;
  service: string;
  source: string;
}

/** Asks a service what has changed in one source, when that is hinted or else by polls. One request serves all followers. */
export class ChangeFeed {
  readonly #options: FeedOptions;
  readonly #followers = new Set<Follower>();
  #polling: AbortController | undefined;

  constructor(options: FeedOptions) {
    this.#options = options;
  }

  /** Tells a follower of every change that is committed from now on, and perhaps of earlier ones. */
  follow(follower: Follower): void {
    this.#followers.add(follower);
    if (this.#polling) return;
    const [{ signal }, expectation] = [(this.#polling = new AbortController()), new Expectation(this.#options.wakeup)];
    signal.addEventListener('abort', () => expectation.interrupt());
    void this.#poll(expectation, signal).finally(() => expectation.close());
  }

  unfollow(follower: Follower): void {
    this.#followers.delete(follower);
    if (this.#followers.size > 0) return;
    this.#polling?.abort();
    this.#polling = undefined;
  }

  async #poll(expectation: Expectation, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    let cursor: string | undefined;
    let [changedAt, failures] = [clock.elapsed(), 0];
    while (!signal.aborted) {
      expectation.rearm();
      const page = await this.#read(cursor).catch(() => undefined);
      if (signal.aborted) return;
      failures = page ? 0 : failures + 1;
      if (failures >= RETRY.attempts) this.#giveUp();
      if (!page) {
        await clock.sleep(RETRY.pauseMs, signal);
        continue;
      }
      cursor = page.cursor;
      if (this.#tell(page)) changedAt = clock.elapsed();
      // A change may have been hinted before the page named its channels.
      if (expectation.listen(page.channels)) expectation.interrupt();
      await Promise.all([clock.sleep(PAUSE.minMs, signal), this.#pause(clock.elapsed() - changedAt, expectation)]);
    }
  }

  #giveUp(): void {
    const { logger, service, source } = this.#options;
    logger.warn({ service, source }, 'a service does not report its changes, so its event streams end');
    for (const follower of this.#followers) follower.end();
  }

  /** @returns whether anything has changed */
  #tell({ changed }: ChangesPage): boolean {
    if (changed.length === 0) return false;
    const subjects = changed === 'all' ? changed : new Set(changed);
    for (const follower of this.#followers) follower.notice(subjects);
    return true;
  }

  #pause(quietMs: number, expectation: Expectation): Promise<void> {
    const { clock } = this.#options;
    const ms = pollInterval(quietMs, PAUSE);
    return pauseOf(clock, { everyMs: expectation.pauseMs(ms), restsAtMostMs: RESTING_PAUSE_MS }, expectation.signal);
  }

  async #read(cursor: string | undefined): Promise<ChangesPage | undefined> {
    const { http, clock, service, source } = this.#options;
    const { status, body } = await http.send({
      service,
      method: 'GET',
      path: changesPath(source) + (cursor === undefined ? '' : `?cursor=${cursor}`),
      headers: { 'x-caller': 'service:gateway' },
      deadline: clock.now() + ANSWER_WITHIN_MS,
    });
    return status === 200 ? (JSON.parse(body.toString()) as ChangesPage) : undefined;
  }
}
