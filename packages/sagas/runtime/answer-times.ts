import type { AwaitedStep } from './timer.ts';

/** Weights of a new value, as TCP smooths its round trips (RFC 6298). */
const OF_MEAN = 1 / 8;
const OF_DEVIATION = 1 / 4;
const DEVIATIONS = 4;
/** The learned time to wait is at most this many times the shortest. */
export const MOST_TIMES = 6;
/** Commands whose time of sending is remembered; enough for what waits in a busy platform. */
const MAX_SENT = 20_000;

interface Usual {
  mean: number;
  deviation: number;
}

/**
 * Learns how long participants take to answer. When all are busy, a saga that asked again after a fixed time would only make them
 * busier, and in the end cancel a saga that nothing is wrong with.
 */
export class AnswerTimes {
  readonly #leastMs: number;
  readonly #sent = new Map<string, number>();
  readonly #usual = new Map<string, Usual>();

  /** @param leastMs time to wait while answers are quick, or before any has come */
  constructor(leastMs: number) {
    this.#leastMs = leastMs;
  }

  /** Another attempt does not change when the command was sent first. */
  sent(commands: readonly AwaitedStep[], now: number): void {
    for (const { commandId } of commands) if (!this.#sent.has(commandId)) this.#sent.set(commandId, now);
    for (const commandId of this.#sent.keys()) {
      if (this.#sent.size <= MAX_SENT) break;
      this.#sent.delete(commandId);
    }
  }

  answered({ step, commandId }: AwaitedStep, now: number): void {
    const at = this.#sent.get(commandId);
    if (at === undefined) return; // another replica has sent it
    this.#sent.delete(commandId);
    const took = Math.max(0, now - at);
    const usual = this.#usual.get(step) ?? { mean: took, deviation: took / 2 };
    this.#usual.set(step, {
      deviation: usual.deviation + (Math.abs(took - usual.mean) - usual.deviation) * OF_DEVIATION,
      mean: usual.mean + (took - usual.mean) * OF_MEAN,
    });
  }

  /** Milliseconds to wait for the answers to these commands. */
  timeoutOf(commands: readonly AwaitedStep[]): number {
    const learned = commands.map(({ step }) => {
      const { mean, deviation } = this.#usual.get(step) ?? { mean: 0, deviation: 0 };
      return mean + DEVIATIONS * deviation;
    });
    return Math.round(Math.min(Math.max(this.#leastMs, ...learned), MOST_TIMES * this.#leastMs));
  }
}
