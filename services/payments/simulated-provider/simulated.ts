import type { PartContext } from 'tradewind';
import { behaviourOf } from './behaviour.ts';
import type { ChargeStore } from './charge-store.ts';
import { findRefusal, toCallback, toChargeOutcome, toLookupOutcome } from './outcomes.ts';
import {
  providerErrors,
  type Charge,
  type ChargeOutcome,
  type LookupOutcome,
  type PartRefund,
  type PartRefundOutcome,
  type ProviderAdapter,
  type ProviderCallback,
  type RefundOutcome,
} from '../provider/port.ts';

export interface SimulatedProviderSettings {
  /** Each call takes a random time up to this. */
  latencyMs: number;
  /** How long `card-slow` takes. */
  slowMs: number;
  /** How long `card-late` waits between taking the money and its answer: longer than the caller's timeout. */
  lateMs: number;
  /** How many charges of a key `card-unavailable` refuses. */
  unavailableCalls: number;
}

type CallbackListener = (body: string) => Promise<void>;

/** A provider that hands its callbacks to a function in the same process. */
export interface CallingProvider extends Required<ProviderAdapter> {
  /** Gives `listener` the body of each callback, and again if it fails. @returns a function that unsubscribes */
  onCallback(listener: CallbackListener): () => void;
}

export interface SimulatedProvider extends CallingProvider {
  /** Allows a refund that the provider had refused, as its staff would. */
  allowRefund(key: string): Promise<void>;
  /** Ends all waiting calls and callbacks. The records stay open. */
  close(): void;
}

interface Parts extends Pick<PartContext['runtime'], 'clock' | 'random'> {
  book: ChargeStore;
}

/** The waits after the failed deliveries of a callback. */
const CALLBACK_RETRIES_MS = [250, 500, 1_000, 2_000, 4_000, 0];
/** A callback's body is the key of its charge. */
const CALLBACK_BODY = /^payment-[\w.-]{1,64}$/;

/**
 * Creates a payment provider whose behaviour follows from the payment method (see `behaviour.ts`). Several instances
 * that share the same records act as one provider.
 */
export function createSimulatedProvider(
  parts: Parts,
  settings: Partial<SimulatedProviderSettings> = {},
): SimulatedProvider {
  return new SimulatedPaymentProvider(parts, {
    latencyMs: 20,
    slowMs: 2_000,
    lateMs: 5_000,
    unavailableCalls: 2,
    ...settings,
  });
}

class SimulatedPaymentProvider implements SimulatedProvider {
  readonly #parts: Parts;
  readonly #settings: SimulatedProviderSettings;
  readonly #closing = new AbortController();
  readonly #listeners = new Set<CallbackListener>();
  /** Charges refused so far, by key. */
  readonly #turnedAway = new Map<string, number>();

  constructor(parts: Parts, settings: SimulatedProviderSettings) {
    this.#parts = parts;
    this.#settings = settings;
  }

  async charge(charge: Charge): Promise<ChargeOutcome> {
    const { book, clock, random } = this.#parts;
    const behaviour = behaviourOf(charge.paymentMethod);
    await this.#latency();
    if (behaviour === 'unavailable') this.#turnAway(charge.key);
    if (behaviour === 'slow') await this.#sleep(this.#settings.slowMs);
    const status = behaviour === 'declined' ? 'declined' : 'taken';
    const reference = random.id();
    const entry = await book.record({ ...charge, status, reference, at: clock.now() });
    // A repeated key gets its first answer at once.
    if (entry.reference !== reference) return toChargeOutcome(entry);
    if (behaviour === 'late') await this.#sleep(this.#settings.lateMs);
    if (behaviour === 'late' || behaviour === 'twice') this.#callBack(entry.key);
    if (behaviour === 'twice') this.#callBack(entry.key);
    return toChargeOutcome(entry);
  }

  async lookup(key: string): Promise<LookupOutcome> {
    await this.#latency();
    return toLookupOutcome(await this.#parts.book.find(key));
  }

  async refund(key: string): Promise<RefundOutcome> {
    const { book, clock } = this.#parts;
    await this.#latency();
    const found = await book.find(key);
    if (found?.status === 'taken' && behaviourOf(found.paymentMethod) === 'refund-fails' && !found.refundAllowed)
      throw providerErrors.error(
        'refund-refused',
        `The provider refuses to refund ${key} until someone there allows it.`,
      );
    const { status, reference, amount } = await book.refund(key, clock.now());
    return status === 'refunded' ? { status, reference, amount } : { status: 'nothing-taken' };
  }

  async refundPart(refund: PartRefund): Promise<PartRefundOutcome> {
    const { book, clock, random } = this.#parts;
    const { key, chargeKey } = refund;
    await this.#latency();
    for (;;) {
      const [charge, earlier] = await Promise.all([book.find(chargeKey), book.partRefunds(chargeKey)]);
      const first = earlier.find((each) => each.key === key);
      if (first) return first.outcome;
      const detail = findRefusal(refund, charge, earlier);
      const outcome: PartRefundOutcome = detail
        ? { status: 'refused', detail }
        : { status: 'refunded', reference: random.id() };
      const amount = detail ? 0 : refund.amount.amount;
      if (!(await book.addPartRefund({ chargeKey, number: earlier.length + 1, key, amount, outcome, at: clock.now() })))
        continue;
      if (charge && behaviourOf(charge.paymentMethod) === 'late') await this.#sleep(this.#settings.lateMs);
      return outcome;
    }
  }

  async readCallback({ body }: { body: Buffer }): Promise<ProviderCallback | undefined> {
    const key = body.toString();
    const entry = CALLBACK_BODY.test(key) ? await this.#parts.book.find(key) : undefined;
    return entry && toCallback(entry);
  }

  onCallback(listener: CallbackListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  allowRefund(key: string): Promise<void> {
    return this.#parts.book.allowRefund(key);
  }

  close(): void {
    this.#closing.abort();
  }

  /** Sends a callback to every listener, in the background. */
  #callBack(key: string): void {
    const deliver = async (listener: CallbackListener) => {
      await this.#latency();
      for (const waitMs of CALLBACK_RETRIES_MS) {
        if (this.#closing.signal.aborted || !this.#listeners.has(listener)) return;
        try {
          return await listener(key);
        } catch {
          await this.#sleep(waitMs);
        }
      }
    };
    for (const listener of this.#listeners) void deliver(listener);
  }

  #turnAway(key: string): void {
    const times = this.#turnedAway.get(key) ?? 0;
    if (times >= this.#settings.unavailableCalls) return void this.#turnedAway.delete(key);
    this.#turnedAway.set(key, times + 1);
    throw providerErrors.error('provider-unavailable');
  }

  #latency(): Promise<void> {
    return this.#sleep(this.#parts.random.next() * this.#settings.latencyMs);
  }

  #sleep(ms: number): Promise<void> {
    return this.#parts.clock.sleep(ms, this.#closing.signal);
  }
}
