import type { AwaitedStep } from '../timer.ts';

/** Smoothing factors for the mean and deviation of answer times, as TCP uses for round trips (RFC 6298). */
const OF_MEAN = 1 / 8;
const OF_DEVIATION = 1 / 4;
const DEVIATIONS = 4;
/** The learned timeout is at most this many times the configured one. */
export const MOST_TIMES = 6;
/** The most commands whose send time is remembered, which is enough for a busy platform. */
const MAX_SENT = 20_000;

interface Usual {
  mean: number;
  deviation: number;
}

/**
 * Adapts the answer timeout to how long participants take. Under load, resending after a fixed time would only make
 * them busier, and in the end cancel a healthy saga.
 */
export class AnswerTimes {
  readonly #leastMs: number;
  readonly #sent = new Map<string, number>();
  readonly #usual = new Map<string, Usual>();

  /** @param leastMs the timeout while answers are quick, or before any has come */
  constructor(leastMs: number) {
    this.#leastMs = leastMs;
  }

  /** Records when commands were sent. A retry does not change the time of the first attempt. */
  sent(commands: readonly AwaitedStep[], now: number): void {
    for (const { commandId } of commands) if (!this.#sent.has(commandId)) this.#sent.set(commandId, now);
    for (const commandId of this.#sent.keys()) {
      if (this.#sent.size <= MAX_SENT) break;
      this.#sent.delete(commandId);
    }
  }

  /** Learns from an answer. @returns how long it took, if that is known */
  answered({ step, commandId }: AwaitedStep, now: number): { step: string; tookMs: number } | undefined {
    const at = this.#sent.get(commandId);
    if (at === undefined) return undefined; // The send time is unknown if another replica sent the command.
    this.#sent.delete(commandId);
    const took = Math.max(0, now - at);
    const usual = this.#usual.get(step) ?? { mean: took, deviation: took / 2 };
    this.#usual.set(step, {
      deviation: usual.deviation + (Math.abs(took - usual.mean) - usual.deviation) * OF_DEVIATION,
      mean: usual.mean + (took - usual.mean) * OF_MEAN,
    });
    return { step, tookMs: took };
  }

  /** Returns the timeout for the answers to these commands, in milliseconds. */
  timeoutOf(commands: readonly AwaitedStep[]): number {
    const learned = commands.map(({ step }) => {
      const { mean, deviation } = this.#usual.get(step) ?? { mean: 0, deviation: 0 };
      return mean + DEVIATIONS * deviation;
    });
    return Math.round(Math.min(Math.max(this.#leastMs, ...learned), MOST_TIMES * this.#leastMs));
  }
}
