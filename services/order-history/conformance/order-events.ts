import { encodeEvent } from '@tradewind/contracts/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { topics } from '@tradewind/contracts/topology.ts';

export type OrderOutcome = 'placed' | 'confirmed' | 'cancelled' | 'declined' | 'parked';
export interface PublishedEvent {
  topic: string;
  envelope: Envelope;
}

export const START_TIME = Date.UTC(2026, 0, 1);
const eur = (amount: number) => ({ amount, currency: 'EUR' });

/** Events of several orders as the services write them, one millisecond apart. */
export class OrderEvents {
  readonly published: PublishedEvent[] = [];
  readonly #versions = new Map<string, number>();

  /** Adds all events of an order with this outcome. */
  order(orderId: string, customerId: string, outcome: OrderOutcome): this {
    this.#place(orderId, customerId);
    if (outcome === 'placed') return this;
    this.#credit(orderId, customerId, 'CreditReserved');
    this.#saga(orderId, { type: 'SagaStepDone', data: { orderId, step: 'reserve-credit' } });
    if (outcome === 'cancelled') return this.#cancel(orderId, customerId, 'stock-rejected');
    this.#inventory(orderId, {
      type: 'StockReserved',
      data: {
        orderId,
        lines: [
          { productId: 'p1', quantity: 2 },
          { productId: 'p2', quantity: 1 },
        ],
      },
    });
    this.#saga(orderId, { type: 'SagaStepDone', data: { orderId, step: 'reserve-stock' } });
    if (outcome !== 'confirmed') return this.#decline(orderId, customerId, outcome);
    return this.#confirm(orderId, customerId);
  }

  /** Adds events that concern no order, and one of a type that this version does not know. */
  unrelated(): this {
    this.publish(topics.customers, streamName.customer('c9'), {
      type: 'CustomerRegistered',
      data: { customerId: 'c9', name: 'Cleo', creditLimit: eur(1) },
    });
    this.publish(topics.inventory, streamName.product('p1'), {
      type: 'QuantityReserved',
      data: { productId: 'p1', orderId: 'o1', quantity: 2 },
    });
    const [first] = this.published;
    if (first)
      this.published.push({
        topic: topics.payments,
        envelope: { ...first.envelope, id: 'unheard-of', type: 'tradewind.voucher.granted.v1' },
      });
    return this;
  }

  publish(topic: string, subject: string, event: DomainEvent): Envelope {
    const streamversion = (this.#versions.get(subject) ?? 0) + 1;
    this.#versions.set(subject, streamversion);
    const id = `${subject}@${streamversion}`;
    const { orderId } = event.data as { orderId?: string };
    const draft = encodeEvent(event, {
      id,
      source: topic.replace('tradewind.', '/tradewind/'),
      partitionkey: subject.slice(subject.indexOf('-') + 1),
      correlationid: orderId ?? subject,
      causationid: this.published.at(-1)?.envelope.id ?? 'request-1',
      now: START_TIME + this.published.length,
      ...(event.type === 'OrderPlaced' && { authtype: 'app_user', authid: event.data.customerId }),
    });
    const envelope = { ...draft, subject, streamversion };
    this.published.push({ topic, envelope });
    return envelope;
  }

  #place(orderId: string, customerId: string): void {
    const lines = [
      { productId: 'p1', quantity: 2, unitPrice: eur(500) },
      { productId: 'p2', quantity: 1, unitPrice: eur(205) },
    ];
    this.publish(topics.orders, streamName.order(orderId), {
      type: 'OrderPlaced',
      data: { orderId, customerId, paymentMethod: 'card', lines, total: eur(1205) },
    });
    this.#saga(orderId, {
      type: 'SagaStarted',
      data: {
        orderId,
        customerId,
        paymentMethod: 'card',
        total: eur(1205),
        lines: lines.map(({ productId, quantity }) => ({ productId, quantity })),
      },
    });
  }

  #confirm(orderId: string, customerId: string): this {
    this.#payment(orderId, {
      type: 'PaymentTaken',
      data: { orderId, amount: eur(1205), providerReference: 'charge-1' },
    });
    this.#saga(orderId, { type: 'SagaStepDone', data: { orderId, step: 'take-payment' } });
    this.publish(topics.orders, streamName.order(orderId), {
      type: 'OrderConfirmed',
      data: { orderId, customerId, total: eur(1205) },
    });
    this.#credit(orderId, customerId, 'CreditUsed');
    this.#inventory(orderId, {
      type: 'StockSold',
      data: {
        orderId,
        lines: [
          { productId: 'p1', quantity: 2 },
          { productId: 'p2', quantity: 1 },
        ],
      },
    });
    this.#saga(orderId, { type: 'SagaStepDone', data: { orderId, step: 'use-credit' } });
    this.#saga(orderId, { type: 'SagaStepDone', data: { orderId, step: 'sell-stock' } });
    return this.#saga(orderId, { type: 'SagaEnded', data: { orderId, outcome: 'confirmed' } });
  }

  #decline(orderId: string, customerId: string, outcome: OrderOutcome): this {
    this.#payment(orderId, { type: 'PaymentDeclined', data: { orderId, amount: eur(1205), reason: 'card-declined' } });
    this.#saga(orderId, {
      type: 'SagaCompensating',
      data: { orderId, reason: 'payment-declined', steps: ['release-stock', 'release-credit'] },
    });
    this.publish(topics.orders, streamName.order(orderId), {
      type: 'OrderCancelled',
      data: { orderId, customerId, reason: 'payment-declined', detail: 'Try another\0 card.' },
    });
    if (outcome === 'parked')
      return this.#saga(orderId, { type: 'SagaParked', data: { orderId, step: 'release-stock', detail: 'no answer' } });
    this.#inventory(orderId, { type: 'StockReleased', data: { orderId, lines: [{ productId: 'p1', quantity: 2 }] } });
    this.#saga(orderId, { type: 'SagaStepDone', data: { orderId, step: 'release-stock' } });
    return this.#giveCreditBack(orderId, customerId);
  }

  #cancel(orderId: string, customerId: string, reason: 'stock-rejected'): this {
    this.#inventory(orderId, {
      type: 'StockRejected',
      data: { orderId, reason: 'stock-insufficient', productIds: ['p2'] },
    });
    this.#saga(orderId, { type: 'SagaCompensating', data: { orderId, reason, steps: ['release-credit'] } });
    this.publish(topics.orders, streamName.order(orderId), {
      type: 'OrderCancelled',
      data: { orderId, customerId, reason },
    });
    return this.#giveCreditBack(orderId, customerId);
  }

  #giveCreditBack(orderId: string, customerId: string): this {
    this.#credit(orderId, customerId, 'CreditReleased');
    this.#saga(orderId, { type: 'SagaStepDone', data: { orderId, step: 'release-credit' } });
    return this.#saga(orderId, { type: 'SagaEnded', data: { orderId, outcome: 'cancelled' } });
  }

  #saga(orderId: string, event: DomainEvent): this {
    this.publish(topics.orders, streamName.saga(orderId), event);
    return this;
  }

  #credit(orderId: string, customerId: string, type: 'CreditReserved' | 'CreditUsed' | 'CreditReleased'): void {
    this.publish(topics.customers, streamName.customer(customerId), {
      type,
      data: { customerId, orderId, amount: eur(1205) },
    });
  }

  #inventory(orderId: string, event: DomainEvent): void {
    this.publish(topics.inventory, streamName.reservation(orderId), event);
  }

  #payment(orderId: string, event: DomainEvent): void {
    this.publish(topics.payments, streamName.payment(orderId), event);
  }
}
