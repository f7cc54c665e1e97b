import { setTimeout as sleep } from 'node:timers/promises';
import { percentile } from '@tradewind/run/os/percentile.ts';
import { Client, describeFailures } from '../../test/bed/client.ts';
import type { Load, Pressure } from '../embedded/load.ts';

/** One card in so many is declined. */
const DECLINE_EVERY = 25;
/** Rooms are added for this many bookings a second, or for twice the best rate so far if that is more. */
const LEAST_STOCK_PER_SECOND = 500;
/** One guest books no more rooms a second than this. */
const MAX_A_GUEST = 400;
const STOCKING_AT_ONCE = 64;
const REFUSED = 'refused';

interface Stay {
  beganAt: number;
  tookMs: number;
  outcome: string;
}

/** Guests who each book a room, and wait for the outcome in the same request. They go to the processes in turn. */
export class BookingLoad implements Load {
  readonly #origins: string[];
  readonly #client: Client;
  readonly #stays: Stay[] = [];
  readonly #inFlight = new Set<Promise<void>>();
  #rooms = 0;
  #roomsAskedFor = 0;
  /** Rooms that a guest had to add first, since the stock had run out. */
  #lateRooms = 0;
  #sent = 0;
  #bestRate = 0;
  #isOverloaded = false;
  #unanswered = 0;
  /** The guests who asked for the suite, and those who got it. */
  readonly #hot = { asked: 0, confirmed: 0 };
  #onSettled: () => void = () => undefined;
  #failure: unknown;

  constructor(origins: string[], token: string) {
    const [origin = ''] = (this.#origins = origins);
    // A request that was shed, or has timed out, is sent again. Its wait counts for its time.
    this.#client = new Client({
      origin: () => origin,
      token,
      retryOn: [429, 503, 504],
      pauseMs: 100,
      connections: null,
    });
  }

  get settled(): number {
    return this.#stays.length;
  }

  get unsettled(): number {
    return this.#inFlight.size;
  }

  async prepareFor(ms: number, { window, perSecond = Infinity, hot }: Pressure): Promise<void> {
    if (hot) return this.#addRoom(hot, 0);
    const rate = Math.min(Math.max(LEAST_STOCK_PER_SECOND, 2 * this.#bestRate), 2 * perSecond, MAX_A_GUEST * window);
    const stock = async () => {
      while (this.#rooms < this.#roomsAskedFor + 2 * window + (rate * ms) / 1_000) await this.#addNextRoom();
    };
    await Promise.all(Array.from({ length: STOCKING_AT_ONCE }, stock));
  }

  async runFor(ms: number, { window, perSecond, hot, isOverload = false }: Pressure): Promise<void> {
    this.#isOverloaded = isOverload;
    if (isOverload) return this.#offer(ms, 2 * this.#bestRate);
    const settledBefore = this.settled;
    const fill = () => {
      while (this.unsettled < window && !this.#failure) this.#book(hot);
    };
    const timer = perSecond === undefined ? undefined : setInterval(() => this.#book(hot), 1_000 / perSecond);
    if (!timer) (this.#onSettled = fill)();
    await sleep(ms);
    clearInterval(timer);
    this.#onSettled = () => undefined;
    if (!hot && ms > 0) this.#bestRate = Math.max(this.#bestRate, (1_000 * (this.settled - settledBefore)) / ms);
  }

  async refresh(): Promise<void> {
    if (this.#failure) throw new Error('A booking has failed.', { cause: this.#failure });
  }

  async drain(): Promise<void> {
    await Promise.all(this.#inFlight);
    await this.refresh();
    const { asked, confirmed } = this.#hot;
    if (asked > 0 && confirmed !== 1) throw new Error(`${confirmed} of ${asked} guests got the one room.`);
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

  async close(): Promise<void> {
    if (this.#lateRooms > 0)
      process.stderr.write(`  ${this.#lateRooms} guests had to add their room, and were slower.\n`);
    if (this.#unanswered > 0)
      process.stderr.write(`  Under overload, ${this.#unanswered} guests got neither an outcome nor a refusal.\n`);
    await this.#client.close();
  }

  /** Sends guests by the clock, so that a late timer does not lower their rate. */
  async #offer(ms: number, perSecond: number): Promise<void> {
    const began = performance.now();
    for (let sent = 0; performance.now() - began < ms; await sleep(5))
      for (; sent < ((performance.now() - began) * perSecond) / 1_000; sent += 1) this.#book(undefined);
  }

  /** Half of the rooms are added by the process that will not book them, so no cache has more luck than in production. */
  #addNextRoom(): Promise<void> {
    this.#rooms += 1;
    return this.#addRoom(`room-${this.#rooms}`, this.#rooms >> 1);
  }

  async #addRoom(roomId: string, turn: number): Promise<void> {
    await this.#post(turn, '/rooms', roomId, { roomId });
  }

  #book(hot: Pressure['hot']): void {
    const booking = this.#stay((this.#sent += 1), hot)
      .catch((error: unknown) => void (this.#failure ??= error))
      .finally(() => {
        this.#inFlight.delete(booking);
        this.#onSettled();
      });
    this.#inFlight.add(booking);
  }

  async #stay(number: number, hot: Pressure['hot']): Promise<void> {
    const [beganAt, began] = [Date.now(), performance.now()];
    const outcome = await (hot ? this.#askForHotRoom(number, hot) : this.#askForFreeRoom(number));
    if (outcome !== REFUSED) this.#stays.push({ beganAt, tookMs: performance.now() - began, outcome });
  }

  /** @throws Error unless the booking ends as its card says */
  async #askForFreeRoom(number: number): Promise<string> {
    const room = (this.#roomsAskedFor += 1);
    if (room > this.#rooms) {
      this.#lateRooms += 1;
      await this.#addNextRoom();
    }
    const [card, expected] = number % DECLINE_EVERY === 0 ? ['expired', 'cancelled'] : ['visa', 'confirmed'];
    return this.#ask(number, { roomId: `room-${room}`, card }, [expected, REFUSED]);
  }

  async #askForHotRoom(number: number, roomId: string): Promise<string> {
    this.#hot.asked += 1;
    const outcome = await this.#ask(number, { roomId, card: 'visa' }, ['confirmed', 'cancelled']);
    if (outcome === 'confirmed') this.#hot.confirmed += 1;
    return outcome;
  }

  async #ask(number: number, stay: { roomId: string; card: string }, expected: string[]): Promise<string> {
    const bookingId = `booking-${number}`;
    const { outcome = 'pending' } = await this.#post(number, '/bookings', bookingId, { bookingId, ...stay });
    if (!expected.includes(outcome)) throw new Error(`${bookingId} of ${stay.roomId} is ${outcome}.`);
    return outcome;
  }

  /** @param turn chooses the process */
  async #post(turn: number, path: string, key: string, body: object): Promise<{ outcome?: string }> {
    const origin = this.#origins[turn % this.#origins.length];
    const isOnce = this.#isOverloaded && path === '/bookings';
    const options = { origin, key, headers: { prefer: 'wait=30' }, ...(isOnce && { retryForMs: 0 }) };
    const answer = await this.#client.send<{ outcome?: string }>(path, body, options);
    if (isOnce && [429, 503].includes(answer.status)) return { outcome: REFUSED };
    if (isOnce && [0, 202, 504].includes(answer.status)) {
      this.#unanswered += 1;
      return { outcome: REFUSED };
    }
    if (!answer.ok) throw new Error(describeFailures([answer]));
    return answer.body;
  }
}
