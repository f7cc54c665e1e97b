import type { Part } from '@tradewind/core/parts/part.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { withStandIn, type StandIn, type StandIns } from '../stand-ins.ts';
import type { Effects } from './effects.ts';
import type { CallOptions } from './play-message.ts';

export function hasEffects({ kind }: { kind: string }): boolean {
  return ['worker', 'reaction', 'schedule'].includes(kind);
}

/** A test of a worker, a reaction or a schedule. Each `when…` begins with the given events and stand-ins alone. */
export class EffectScenario {
  readonly #part: Part;
  readonly #history: readonly Named[];
  readonly #standIns: StandIns;

  constructor(part: Part, history: readonly Named[], standIns: StandIns = new Map()) {
    this.#part = part;
    this.#history = history;
    this.#standIns = standIns;
  }

  /** Replaces what `use(part)` gives. Without this, a port has its simulated adapter, and settings have their defaults. */
  using<Value>(part: Part<Value>, standIn: NoInfer<StandIn<Value>>): EffectScenario {
    return new EffectScenario(this.#part, this.#history, withStandIn(this.#standIns, part, standIn));
  }

  /** Gives a worker its command, or a reaction its event. @throws what your code throws, unless that is a refusal */
  async when(message: Named, options: CallOptions = {}): Promise<Effects> {
    // The tests of other parts need no runtime, and so do not load it.
    const { playMessage } = await import('./play-message.ts');
    return playMessage(this.#part, { history: this.#history, standIns: this.#standIns }, message, options);
  }

  /** Lets a schedule run from 2030-01-01T00:00:00Z, or from `from`, when the given events have happened too. */
  async whenTimePasses(duration: Duration, { from }: { from?: string } = {}): Promise<Effects> {
    const { playTicks } = await import('./play-ticks.ts');
    return playTicks(this.#part, this.#history, { duration, from });
  }
}
