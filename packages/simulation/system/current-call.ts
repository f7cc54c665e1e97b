import { AsyncLocalStorage } from 'node:async_hooks';
import type { WatchedCall } from '@tradewind/core/workers/limits.ts';

/** Tells the adapters of a run for which call of a worker they are being called. */
export class CurrentCall {
  readonly #scope = new AsyncLocalStorage<WatchedCall>();

  /** Undefined outside of a worker's code. */
  get value(): WatchedCall | undefined {
    return this.#scope.getStore();
  }

  during<T>(call: WatchedCall, work: () => T): T {
    return this.#scope.run(call, work);
  }
}
