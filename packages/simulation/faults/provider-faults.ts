import type { WatchedCall } from '@tradewind/core/workers/limits.ts';
import type { Dependency } from '../plan/targets.ts';
import type { PortOperation } from '../runtime/port-operation.ts';

/** A call of a user's port that a worker makes. */
export interface ProviderCall {
  operation: PortOperation;
  /** The timers of the calling process, and what runs at its end. */
  process: { later(us: number, task: () => void): void; atEnd(task: () => void): void };
  madeFor: WatchedCall;
}

/** What a provider does instead of answering: it fails without an effect, or it begins its work only after a wait. */
export type Misbehaviour = { type: 'fails'; error: Error } | { type: 'hangs'; until: Promise<void> };

type Misbehave = (call: ProviderCall) => Misbehaviour | undefined;

/** The active faults of the providers behind the users' ports. They hit only the calls that workers make. */
export class ProviderFaults {
  /** Whether a call has met one of these faults. */
  hasHit = false;
  readonly #active = new Set<{ target: Dependency; misbehave: Misbehave }>();

  /** @returns the function that ends the fault */
  begin(target: Dependency, misbehave: Misbehave): () => void {
    const fault = { target, misbehave };
    this.#active.add(fault);
    return () => void this.#active.delete(fault);
  }

  /** Returns what the first fault that hits a call does with it. */
  meet(call: ProviderCall): Misbehaviour | undefined {
    for (const { target, misbehave } of this.#active) {
      const misbehaviour = target === call.operation.target ? misbehave(call) : undefined;
      if (!misbehaviour) continue;
      this.hasHit = true;
      return misbehaviour;
    }
    return undefined;
  }
}
