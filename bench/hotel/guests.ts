import { setTimeout as sleep } from 'node:timers/promises';
import { percentile } from '@tradewind/host/percentile.ts';
import { Pool } from 'undici';
import type { Load, Pressure } from '../embedded/load.ts';
import type { MeasuredProgram } from '../embedded/measured-program.ts';

/** One card in so many is declined. */
const DECLINE_EVERY = 25;
/** Rooms are added for this many bookings a second, and on a faster machine for more, until `STOCKING_SHARE` of a phase is over. */
const STOCK_PER_SECOND = { least: 700, most: 5_000 };
const STOCKING_SHARE = 1 / 3;
/** One guest books no more rooms a second than this. */
const MAX_A_GUEST = 400;
const STOCKING_AT_ONCE = 64;

interface Stay {
  beganAt: number;
  tookMs: number;
  outcome: string;
}

/** Guests who each book a free room, and wait for the outcome in the same request. */
export class Guests implements Load {
  readonly #pool: Pool;
  readonly #token: string;
  readonly #stays: Stay[] = [];
  readonly #inFlight = new Set<Promise<void>>();
  #rooms = 0;
  #sent = 0;
  #onSettled: () => void = () => undefined;
  #failure: unknown;

  constructor({ origin, token }: MeasuredProgram) {
    this.#pool = new Pool(origin);
    this.#token = token;
  }

  get settled(): number {
    return this.#stays.length;
  }

  get unsettled(): number {
    return this.#inFlight.size;
  }

  async prepareFor(ms: number, { window, perSecond = Infinity }: Pressure): Promise<void> {
    const roomsFor = (rate: number) =>
      this.#sent + 2 * window + (ms / 1_000) * Math.min(rate, 2 * perSecond, MAX_A_GUEST * window);
    const until = performance.now() + STOCKING_SHARE * ms;
    const stock = async () => {
      while (this.#rooms < roomsFor(STOCK_PER_SECOND[performance.now() < until ? 'most' : 'least'])) {
        const roomId = `room-${(this.#rooms += 1)}`;
        await this.#post('/rooms', roomId, { roomId });
      }
    };
    await Promise.all(Array.from({ length: STOCKING_AT_ONCE }, stock));
  }

  async runFor(ms: number, { window, perSecond }: Pressure): Promise<void> {
    const fill = () => {
      while (this.unsettled < window && !this.#failure) this.#book();
    };
    const timer = perSecond === undefined ? undefined : setInterval(() => this.#book(), 1_000 / perSecond);
    if (!timer) (this.#onSettled = fill)();
    await sleep(ms);
    clearInterval(timer);
    this.#onSettled = () => undefined;
  }

  async refresh(): Promise<void> {
    if (this.#failure) throw new Error('A booking has failed.', { cause: this.#failure });
  }

  async drain(): Promise<void> {
    await Promise.all(this.#inFlight);
    await this.refresh();
  }

  async outcomesSince(time: string): ReturnType<Load['outcomesSince']> {
    const stays = this.#stays.filter(({ beganAt }) => beganAt >= Date.parse(time));
    const times = stays.map(({ tookMs }) => Math.round(10 * tookMs) / 10);
    const [p50 = NaN, p95 = NaN, p99 = NaN, max = NaN] = [0.5, 0.95, 0.99, 1].map((share) => percentile(times, share));
    const byOutcome = Map.groupBy(stays, ({ outcome }) => outcome);
    return {
      latency: { p50, p95, p99, max },
      byKind: new Map([...byOutcome].map(([outcome, { length }]) => [outcome, length])),
    };
  }

  close(): Promise<void> {
    return this.#pool.destroy();
  }

  #book(): void {
    const booking = this.#stay((this.#sent += 1))
      .catch((error: unknown) => void (this.#failure ??= error))
      .finally(() => {
        this.#inFlight.delete(booking);
        this.#onSettled();
      });
    this.#inFlight.add(booking);
  }

  /** @throws Error unless the booking ends as its card says */
  async #stay(number: number): Promise<void> {
    const [beganAt, began] = [Date.now(), performance.now()];
    const [card, expected] = number % DECLINE_EVERY === 0 ? ['expired', 'cancelled'] : ['visa', 'confirmed'];
    const bookingId = `booking-${number}`;
    const { outcome } = await this.#post('/bookings', bookingId, { bookingId, roomId: `room-${number}`, card });
    if (outcome !== expected) throw new Error(`${bookingId} is ${outcome}, with ${this.#rooms} rooms`);
    this.#stays.push({ beganAt, tookMs: performance.now() - began, outcome });
  }

  async #post(path: string, key: string, body: object): Promise<{ outcome?: string }> {
    const headers = {
      authorization: `Bearer ${this.#token}`,
      'content-type': 'application/json',
      'idempotency-key': key,
      prefer: 'wait=30',
    };
    const answer = await this.#pool.request({ method: 'POST', path, headers, body: JSON.stringify(body) });
    const text = await answer.body.text();
    if (answer.statusCode < 300) return JSON.parse(text) as { outcome?: string };
    if (![429, 503].includes(answer.statusCode)) throw new Error(`POST ${path} got ${answer.statusCode}: ${text}`);
    // A request that was shed is sent again. Its wait counts for its time.
    await sleep(100);
    return this.#post(path, key, body);
  }
}
