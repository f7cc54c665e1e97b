import { SystemMemory } from '@tradewind/declaration/runtime/memory-ports.ts';
import type { System } from '@tradewind/declaration/system.ts';
import type { DurableState } from '@tradewind/event-store/memory/durable.ts';
import type { DurableParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import { DurableNotifications } from '@tradewind/notifications/model/memory/model.ts';
import { notificationModel } from '@tradewind/notifications/service.ts';
import { DurableReadModel } from '@tradewind/order-history/read-model/memory/generations.ts';
import { readModel } from '@tradewind/order-history/service.ts';
import { createMemoryChargeStore } from '@tradewind/payments/provider/memory/charge-store.ts';
import { provider } from '@tradewind/payments/service.ts';

/** By name. The names that the checks of the shop use are always there. */
type Named<Known extends string, Value> = Record<Known, Value> & Record<string, Value>;

/** What outlives the processes, with the state of the shop's own ports at hand for its checks. */
export class DurableStorage extends SystemMemory {
  /** By service. */
  readonly stores: Named<'orders' | 'customers' | 'inventory' | 'payments', DurableState>;
  /** By consumer group. */
  readonly parkingLots: Named<'orders.saga' | 'order-history', DurableParkingLot>;
  readonly history = new DurableReadModel();
  readonly notifications = new DurableNotifications();
  readonly providerBook = createMemoryChargeStore();

  constructor({ services }: System) {
    super();
    const stores = services.filter(({ needs }) => needs.store).map(({ name }) => [name, this.of(name).store]);
    const lots = services.flatMap(({ name, needs }) =>
      needs.groups.filter(({ parks }) => parks).map((group) => [group.name, this.of(name).lot]),
    );
    this.stores = Object.fromEntries(stores) as DurableStorage['stores'];
    this.parkingLots = Object.fromEntries(lots) as DurableStorage['parkingLots'];
    this.of('order-history').ports.set(readModel, this.history);
    this.of('payments').ports.set(provider, this.providerBook);
    this.of('notifications').ports.set(notificationModel, this.notifications);
  }
}
