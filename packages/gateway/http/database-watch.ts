import type { Clock } from '@tradewind/chassis/clock.ts';
import { httpErrors, type HttpClient } from '@tradewind/chassis/http/client.ts';
import { isDatabaseAway } from '@tradewind/chassis/http/failover-grace.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';

const POLL_EVERY_MS = 250;
/** A service that takes longer to say whether it is ready waits for a silent database. */
const ANSWER_WITHIN_MS = 2_000;

/** Knows whether a service lacks its database. It asks only while requests wait, and once for all of them. */
export class DatabaseWatch {
  readonly #service: string;
  readonly #http: HttpClient;
  readonly #clock: Clock;
  #next: Promise<boolean> | undefined;
  #wasAway = false;
  #awayAt = -Infinity;

  constructor(service: string, http: HttpClient, clock: Clock) {
    this.#service = service;
    this.#http = http;
    this.#clock = clock;
  }

  /** Whether the database was away at the last poll, which has just ended. */
  get isAway(): boolean {
    return this.#wasAway && this.msSinceAway <= POLL_EVERY_MS + ANSWER_WITHIN_MS;
  }

  /** The time since the database was last known to be away, in ms. */
  get msSinceAway(): number {
    return this.#clock.elapsed() - this.#awayAt;
  }

  noteAway(): void {
    this.#awayAt = this.#clock.elapsed();
  }

  /** Looks after a pause. @returns whether the database is away */
  look(): Promise<boolean> {
    return (this.#next ??= this.#clock.sleep(POLL_EVERY_MS).then(async () => {
      this.#wasAway = await this.#ask();
      if (this.#wasAway) this.noteAway();
      this.#next = undefined;
      return this.#wasAway;
    }));
  }

  async #ask(): Promise<boolean> {
    const request = { service: this.#service, method: 'GET', path: '/health/ready', headers: {} };
    try {
      const { status, body } = await this.#http.send({ ...request, deadline: this.#clock.now() + ANSWER_WITHIN_MS });
      const { reasons } = status === 503 ? asRecord(JSON.parse(body.toString())) : {};
      return Array.isArray(reasons) && reasons.map(String).some(isDatabaseAway);
    } catch (error) {
      return httpErrors.is(error, 'http-timeout') || asRecord(error).code === 'timed-out';
    }
  }
}
