import type { Clock } from '@tradewind/chassis/clock.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { decodeEvent, encodeEvent } from '@tradewind/contracts/codec.ts';
import type { CommandOf, PaymentEvent } from '@tradewind/contracts/catalogue.ts';
import type { NewEvent, Lineage, Principal } from '@tradewind/messages/envelope.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { ofOrder } from '@tradewind/contracts/lineage.ts';
import type { CommandContext } from 'tradewind';
import { needsProvider, payment, type Payment, type PaymentCommand } from './domain/payment.ts';
import { chargeOnce, refundOnce } from './provider/charge-once.ts';
import { paymentKey, refundKey, type ProviderCallback, type ProviderAdapter } from './provider/port.ts';

/** The consumer under which the inbox has the provider's callbacks. */
export const CALLBACKS = 'payments.callbacks';

export type LoadedPayment = VersionedState<Payment>;

/** The principal of the provider's own callbacks, which come without a token. */
export const PROVIDER: Principal = { authtype: 'service_account', authid: 'payment-provider' };

/**
 * Charges and refunds the payments of orders. It calls the provider first, and then records the answer on the payment's
 * state at that time.
 */
export class Payments {
  readonly #provider: ProviderAdapter;
  readonly #world: { clock: Clock; random: Random };
  readonly #payments: Aggregates<Payment, PaymentEvent>;
  /** Runs the messages of an order one after another. */
  readonly #queue = new KeyedQueue();

  constructor(
    { store, provider }: { store: EventStore; provider: ProviderAdapter },
    world: { clock: Clock; random: Random },
  ) {
    this.#provider = provider;
    this.#world = world;
    this.#payments = new Aggregates({
      store,
      ...world,
      decider: payment,
      decode: decodeEvent<PaymentEvent['type']>,
      snapshotSchema: 'payment.1',
      cacheSize: 2_000,
    });
  }

  load(orderId: string): Promise<LoadedPayment> {
    return this.#payments.loadOne(streamName.payment(orderId), true);
  }

  /**
   * Charges an order, and records the outcome.
   * @throws CodedError as the provider's `charge`
   */
  take({ orderId, amount, paymentMethod }: CommandOf<'TakePayment'>['data'], context: CommandContext): Promise<void> {
    return this.#queue.run([orderId], async () => {
      const stream = streamName.payment(orderId);
      // A charge is nearly always the first event of its stream, so an uncached stream is assumed to be empty. If it is
      // not, the provider's idempotency key and the append's version check both detect that.
      const known = this.#payments.cachedOrInitial(stream);
      // The provider call is never skipped on cached state alone: a database restored from a backup may have lost the
      // charge, and would record it as declined.
      const { state } =
        context.redelivered || !needsProvider('TakePayment', known.state)
          ? await this.#payments.loadOne(stream, true)
          : known;
      const result = needsProvider('TakePayment', state)
        ? await chargeOnce(this.#provider, { orderId, amount, paymentMethod }, context.redelivered)
        : { status: 'closed' as const };
      // A payment is taken or declined once, so its state reveals a duplicate without an inbox row.
      const cause = { lineage: context.lineage };
      await this.#record({ type: 'TakePayment', data: { orderId, amount, result } }, cause, { begins: true });
    });
  }

  /**
   * Refunds a cancelled order, and records the outcome.
   * @throws CodedError as the provider's `refund`, except `refund-refused`, which is recorded.
   */
  refund(orderId: string, context: CommandContext): Promise<void> {
    return this.#queue.run([orderId], async () => {
      const { state } = await this.#payments.loadOne(streamName.payment(orderId), true);
      const result = needsProvider('RefundPayment', state)
        ? await refundOnce(this.#provider, orderId)
        : { status: 'nothing-taken' as const };
      await this.#record({ type: 'RefundPayment', data: { orderId, result } }, context);
    });
  }

  /**
   * Pays a refund of a confirmed order. The provider gives one answer for each key, so asking again resolves an unknown
   * outcome.
   * @throws CodedError as `take`
   */
  giveBack(refund: CommandOf<'ReturnPayment'>['data'], context: CommandContext): Promise<void> {
    const { refundId, orderId, amount } = refund;
    return this.#queue.run([orderId], async () => {
      const result =
        amount.amount > 0
          ? await this.#provider.refundPart({ key: refundKey(refundId), chargeKey: paymentKey(orderId), amount })
          : { status: 'refunded' as const };
      const lineage = ofOrder(context.lineage, refund);
      await this.#record({ type: 'ReturnPayment', data: { ...refund, result } }, { ...context, lineage });
    });
  }

  /**
   * Records what the provider reports in a callback, also if the call has timed out since.
   * @param by who reports it. Default: the caller of the request.
   */
  recordCallback({ id, orderId, amount, outcome }: ProviderCallback, by?: Principal): Promise<void> {
    const cause = {
      lineage: { correlationid: orderId, causationid: id, ...by },
      inbox: { consumer: CALLBACKS, messageId: id },
    };
    return this.#queue.run([orderId], () =>
      this.#record({ type: 'TakePayment', data: { orderId, amount, result: outcome } }, cause),
    );
  }

  async #record(
    command: PaymentCommand,
    { lineage, inbox }: Pick<CommandContext, 'lineage'> & Partial<Pick<CommandContext, 'inbox'>>,
    { begins = false } = {},
  ): Promise<void> {
    await this.#payments.handle(streamName.payment(command.data.orderId), {
      decide: (state) => payment.decide(command, state),
      encode: (events) => events.map((event) => this.#encode(event, lineage)),
      effects: () => ({ inbox }),
      begins,
    });
  }

  #encode(event: PaymentEvent, lineage: Lineage): NewEvent {
    const { clock, random } = this.#world;
    return encodeEvent(event, {
      ...lineage,
      id: random.id(),
      source: '/tradewind/payments',
      partitionkey: event.data.orderId,
      now: clock.now(),
    });
  }
}
