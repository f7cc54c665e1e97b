import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { Receipt } from '../../commands/runtime/receipt.ts';
import type { WorkerCalls } from './calls.ts';
import type { Limited, Permit } from './limiter.ts';
import { postponedFor } from './retries.ts';

/** A command as it was delivered. `time` is when its message was sent. */
type Delivered = { command: Named; lineage: Lineage; time: string };

/** Holds the call for one delivered command back until the limits of its worker allow it. */
export class LimitedCall {
  readonly #parts: { limited: Limited; delivered: Delivered; calls: WorkerCalls; runtime: ServiceRuntime };
  #permit: Permit | undefined;

  constructor(limited: Limited, delivered: Delivered, calls: WorkerCalls, runtime: ServiceRuntime) {
    this.#parts = { limited, delivered, calls, runtime };
  }

  /**
   * Gets the permit for the call.
   * @returns `waited` if the permit is new: the command has not begun meanwhile, so its receipt must be read again.
   * @throws OutcomeError if the command is to wait in its queue
   */
  async admit({ runners, backoff }: Receipt): Promise<'admitted' | 'waited'> {
    const { limited, delivered, calls } = this.#parts;
    // A command that waits is often sent again, and its copies must not use up the limits with calls of their own.
    if (await calls.mayRunElsewhere(runners, backoff?.at)) throw this.postponed();
    if (this.#permit) return 'admitted';
    this.#permit = await limited.limiter.acquire(limited.keyOf(delivered.command, delivered.lineage));
    if (!this.#permit) throw this.postponed();
    return 'waited';
  }

  /** Makes the call, which uses up the permit. */
  run<Result>(call: () => Promise<Result>): Promise<Result> {
    const permit = this.#permit;
    this.#permit = undefined;
    permit?.begin();
    return call().finally(permit?.release);
  }

  /** Gives back a permit that no call has used. */
  release(): void {
    this.#permit?.release();
    this.#permit = undefined;
  }

  /** Returns the error that sends the command back to its queue. */
  postponed(): Error {
    const { delivered, runtime } = this.#parts;
    return postponedFor('a limit of its worker', runtime.clock.now() - Date.parse(delivered.time), runtime.random);
  }
}
