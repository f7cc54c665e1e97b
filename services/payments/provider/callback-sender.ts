import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { ChargeRecord } from './charge-store.ts';
import type { ProviderCallback } from './port.ts';

type CallbackListener = (callback: ProviderCallback) => Promise<void>;

interface Parts {
  clock: Clock;
  random: Random;
  /** A callback is sent after a random time up to this. */
  spreadMs: number;
}

const MAX_ATTEMPTS = 6;
const FIRST_RETRY_DELAY_MS = 250;

/** Sends the provider's callbacks to every listener, several times if the listener fails. */
export class CallbackSender {
  readonly #parts: Parts;
  readonly #closing: AbortSignal;
  readonly #listeners = new Set<CallbackListener>();

  constructor(parts: Parts, closing: AbortSignal) {
    this.#parts = parts;
    this.#closing = closing;
  }

  listen(listener: CallbackListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Sends the outcome of a charge `times` times, in the background. */
  send(entry: ChargeRecord, times: number): void {
    const callback = toCallback(entry);
    if (!callback) return;
    for (let sent = 0; sent < times; sent += 1)
      for (const listener of this.#listeners) void this.#deliver(callback, listener);
  }

  async #deliver(callback: ProviderCallback, listener: CallbackListener): Promise<void> {
    const { clock, random, spreadMs } = this.#parts;
    await clock.sleep(random.next() * spreadMs, this.#closing);
    for (
      let attempt = 0;
      attempt < MAX_ATTEMPTS && !this.#closing.aborted && this.#listeners.has(listener);
      attempt += 1
    )
      try {
        return await listener(callback);
      } catch {
        await clock.sleep(backoffMs(attempt, FIRST_RETRY_DELAY_MS), this.#closing);
      }
  }
}

function toCallback({ key, orderId, amount, status, reference }: ChargeRecord): ProviderCallback | undefined {
  switch (status) {
    case 'taken':
    case 'refunded':
      return { id: `${key}:taken`, orderId, amount, outcome: { status: 'taken', reference } };
    case 'declined':
      return { id: `${key}:declined`, orderId, amount, outcome: { status } };
    case 'closed':
      return undefined;
  }
}
