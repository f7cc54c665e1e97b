import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import { ANYTHING, DEPENDS_ON, type Subject } from '@tradewind/core/http/runtime/live/protocol.ts';
import { RETRY, type Changed, type Follower } from './change-feed.ts';
import { isStreamable, type AnswerEvent, type EventStream } from './event-stream.ts';

export interface SharedReadOptions {
  clock: Clock;
  /** Sends the `GET`. */
  read(): Promise<HttpResponse>;
  /** Runs `work` when the service has a free slot for it. */
  inTurn(work: () => Promise<void>): Promise<void>;
  toEvent(answer: HttpResponse): AnswerEvent;
  endStream(stream: EventStream): void;
}

/**
 * Repeats the `GET` of one caller when its answer may have changed, for all streams that the caller has of it. One read
 * runs at a time, and a stream gets only those that began after it joined, so no stream goes back to an older answer.
 */
export class SharedRead implements Follower {
  readonly streams = new Set<EventStream>();
  readonly #options: SharedReadOptions;
  #dependencies: Subject[] = [];
  /** The changes that were noticed during the current read, whose dependencies are not known yet. */
  #meanwhile: Changed[] | undefined;
  #isStale = false;
  #isRefreshing = false;
  #failures = 0;

  constructor(options: SharedReadOptions) {
    this.#options = options;
  }

  /** Adds a stream that has had its first answer. That may be stale by now, so the `GET` is repeated. */
  join(stream: EventStream): void {
    this.streams.add(stream);
    this.notice('all');
  }

  notice(changed: Changed): void {
    if (this.#isStale) return;
    if (this.#meanwhile) return void this.#meanwhile.push(changed);
    this.#isStale = changed === 'all' || this.#dependencies.some((subject) => changed.has(subject));
    if (this.#isStale && !this.#isRefreshing) void this.#refresh();
  }

  end(): void {
    for (const stream of this.streams) this.#options.endStream(stream);
  }

  async #refresh(): Promise<void> {
    this.#isRefreshing = true;
    while (this.#isStale && this.streams.size > 0)
      await this.#options.inTurn(() => this.#read()).catch(() => this.end());
    this.#isRefreshing = false;
  }

  async #read(): Promise<void> {
    const streams = [...this.streams];
    if (streams.length === 0) return;
    const meanwhile: Changed[] = (this.#meanwhile = []);
    this.#isStale = false;
    const answer = await this.#options.read().catch(() => undefined);
    this.#meanwhile = undefined;
    if (!answer || !isStreamable(answer)) return this.#fail(answer);
    this.#failures = 0;
    this.#dependencies = answer.headers[DEPENDS_ON]?.split(',').map(Number) ?? [ANYTHING];
    const event = this.#options.toEvent(answer);
    for (const stream of streams) stream.offer(event);
    for (const changed of meanwhile) this.notice(changed);
  }

  /** Ends the streams if the answer is gone or refused. Their clients connect again, and then get that problem. */
  async #fail(answer: HttpResponse | undefined): Promise<void> {
    this.#isStale = true;
    this.#failures += 1;
    if ((answer && answer.status < 500) || this.#failures >= RETRY.attempts) return this.end();
    // The pause keeps the slot, so a failing service gets only a few reads a second.
    await this.#options.clock.sleep(RETRY.pauseMs);
  }
}
