import type { Clock } from '@tradewind/chassis/clock.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { CommandCall } from '../protocol.ts';
import { programErrors } from '../reading/errors.ts';

const SLOW_FROM_MS = 1_000;
/** This is a quarter of the slots that a queue has by default. */
const REPEATS_AT_ONCE = 5;
const MAX_REMEMBERED = 10_000;

/** Bounds the repeats of commands that have failed slowly, which would otherwise fill all slots of their queue. */
export class SlowFailures {
  readonly #clock: Clock;
  /** The last error of each such command, by its key. */
  readonly #errors = new Map<string, string>();
  /** The number of repeats that run, by the type of their commands. */
  readonly #running = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @throws CodedError `program-unavailable`, which uses up no attempt, or as `call` */
  async run<Answer>(
    { key, command: { type } }: Pick<CommandCall, 'key' | 'command'>,
    call: () => Promise<Answer>,
  ): Promise<Answer> {
    const [last, began] = [this.#errors.get(key), this.#clock.elapsed()];
    const count = (by: number) => last !== undefined && this.#running.set(type, (this.#running.get(type) ?? 0) + by);
    if (last !== undefined && (this.#running.get(type) ?? 0) >= REPEATS_AT_ONCE)
      throw programErrors.error('program-unavailable', `${last} (the next call waits for other repeats)`);
    this.#errors.delete(key);
    count(1);
    try {
      return await call();
    } catch (error) {
      if (this.#errors.size >= MAX_REMEMBERED) this.#errors.clear();
      if (this.#clock.elapsed() - began >= SLOW_FROM_MS) this.#errors.set(key, errorMessage(error));
      throw error;
    } finally {
      count(-1);
    }
  }
}
