import type { Clock } from '@tradewind/chassis/clock.ts';
import type { VersionCheck } from '@tradewind/chassis/http/preconditions.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { Aggregates, type VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { AppendEffects, EventStore } from '@tradewind/event-store/port.ts';
import { decodeEvent, encodeEvent } from '@tradewind/contracts/codec.ts';
import type { Lineage, NewEvent } from '@tradewind/messages/envelope.ts';
import type { CustomerEvent } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { customer, type Customer, type CustomerCommand } from './domain/customer.ts';

export type LoadedCustomer = VersionedState<Customer>;

interface ChangeOptions {
  lineage: Lineage;
  /** Returns the effects to commit with the events, given the customer's state after them. */
  effects?: (after: LoadedCustomer) => AppendEffects;
  /** Whether to load the state from the store instead of the cache, for callers that act on a refusal. */
  fresh?: boolean;
  /** Checks the request's precondition, and throws if this version must not be changed. */
  checkVersion?: VersionCheck | undefined;
}

/** Loads and changes customers by id. */
export class Customers {
  readonly #world: { clock: Clock; random: Random };
  readonly #customers: Aggregates<Customer, CustomerEvent>;
  /** Runs the changes of a customer one after another, so that they do not conflict in the store. */
  readonly #queue = new KeyedQueue();

  constructor(store: EventStore, world: { clock: Clock; random: Random }) {
    this.#world = world;
    this.#customers = new Aggregates({
      store,
      ...world,
      decider: customer,
      decode: decodeEvent<CustomerEvent['type']>,
      snapshotSchema: 'customer.1',
    });
  }

  /** Loads a customer's current state from the store. */
  load(customerId: string): Promise<LoadedCustomer> {
    return this.#customers.loadOne(streamName.customer(customerId), true);
  }

  /** Loads several customers from the store, in the order of the ids. */
  loadAll(customerIds: string[]): Promise<LoadedCustomer[]> {
    return this.#customers.load(customerIds.map(streamName.customer), true);
  }

  /**
   * Handles a command for a customer.
   * @returns the customer after the change.
   * @throws Refusal
   */
  async change(
    command: CustomerCommand,
    { lineage, effects, fresh, checkVersion }: ChangeOptions,
  ): Promise<LoadedCustomer> {
    const stream = streamName.customer(command.data.customerId);
    const { after } = await this.#queue.run([stream], () =>
      this.#customers.handle(stream, {
        decide(state, version) {
          checkVersion?.(version);
          return customer.decide(command, state);
        },
        encode: (events) => events.map((event) => this.#encode(event, lineage)),
        effects,
        fresh,
      }),
    );
    return after;
  }

  #encode(event: CustomerEvent, lineage: Lineage): NewEvent {
    const { clock, random } = this.#world;
    return encodeEvent(event, {
      ...lineage,
      id: random.id(),
      source: '/tradewind/customers',
      partitionkey: event.data.customerId,
      now: clock.now(),
    });
  }
}
