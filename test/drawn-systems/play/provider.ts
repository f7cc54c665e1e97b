import type { Habits } from '../design/design.ts';
import { FIRST_OF_FLOOD, type Data } from '../design/visits.ts';
import { Dice } from '../draw/dice.ts';

/** What a worker of a drawn system sends to the provider. */
export interface ProviderRequest {
  worker: string;
  key: string;
  undoes?: string;
  tenant?: string;
  data: Data & { seen?: number };
  process: string;
  /** When the worker began the call. */
  beganAt: number;
}

export interface Call extends ProviderRequest {
  cameAt: number;
  /** A call takes effect at its end. */
  endedAt: number;
  result: 'applied' | 'applied-unanswered' | 'failed' | 'dead-key' | 'turned-away' | 'aborted';
}

export interface ProviderReply {
  status: number;
  retryAfter?: string;
}

interface TrueClock {
  now(): number;
  /** It may reject once the signal aborts. */
  sleep(ms: number, signal?: AbortSignal): Promise<unknown>;
}

/** All habits end this long after the first call, so that the retries are over within a minute. */
const TROUBLE_MS = 22_000;
const STATUSES = {
  applied: 200,
  'applied-unanswered': 500,
  failed: 503,
  'dead-key': 503,
  'turned-away': 429,
  aborted: 499,
};

/** The outside system of all workers. It records each call, and honours no idempotency key. */
export class Provider {
  readonly calls: Call[] = [];
  readonly #habits: Habits;
  readonly #clock: TrueClock;
  readonly #seed: number;

  constructor(habits: Habits, clock: TrueClock, seed: number) {
    this.#habits = habits;
    this.#clock = clock;
    this.#seed = seed;
  }

  /** The number of calls that have come, and not ended. */
  get running(): number {
    return this.calls.filter(({ endedAt }) => endedAt === Infinity).length;
  }

  /** @param signal aborts when the caller has hung up. The call then has no effect. */
  async take(request: ProviderRequest, signal?: AbortSignal): Promise<ProviderReply> {
    const call: Call = { ...request, cameAt: this.#clock.now(), endedAt: Infinity, result: 'aborted' };
    const attempt = this.calls.filter(({ key }) => key === request.key).length;
    this.calls.push(call);
    // The fate of a call depends on its command and its attempt alone, so that shrinking changes few others.
    const dice = new Dice(`${this.#seed} ${request.worker} ${request.data.mark} ${request.data.path} ${attempt}`);
    const habits = call.cameAt - this.calls[0]!.cameAt < TROUBLE_MS ? this.#habits : {};
    const takesMs = dice.chance(0.3) && attempt < 2 && habits.slowMs ? habits.slowMs : dice.between(1, 150);
    await this.#clock.sleep(takesMs, signal).catch(() => undefined);
    call.endedAt = this.#clock.now();
    if (!signal?.aborted) call.result = decide(habits, call, attempt < 2 ? dice : undefined);
    const retryAfter = { 'a-second': '1', zero: '0', past: new Date(call.endedAt - 60_000).toUTCString() }[
      habits.busy ?? 'zero'
    ];
    return { status: STATUSES[call.result], ...(call.result === 'turned-away' && { retryAfter }) };
  }
}

/** @param luck decides a failure. A command that has failed twice has no more bad luck. */
function decide({ busy, hasDeadKeys, fails }: Habits, { data }: Call, luck: Dice | undefined): Call['result'] {
  const thing = Number(data.thingId.replace(/.*-/, ''));
  if (busy) return 'turned-away';
  if (hasDeadKeys && thing >= FIRST_OF_FLOOD && thing % 8 > 0) return 'dead-key';
  return fails && luck?.chance(0.3) ? luck.pick(['failed', 'failed', 'applied-unanswered']) : 'applied';
}
