import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { topics } from '@tradewind/contracts/topology.ts';
import { check } from '@tradewind/shop/ledger/check.ts';
import {
  bookSource,
  notificationsSource,
  orderHistorySource,
  parkedSource,
  storeSource,
} from '@tradewind/shop/ledger/sources/from-ports.ts';
import type { CheckResult } from '@tradewind/ledger/check-result.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import type { Log } from '@tradewind/log/port.ts';
import { memoryNotifications } from '@tradewind/notifications/model/memory/model.ts';
import { memoryReadModel } from '@tradewind/order-history/read-model/memory/read-model.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import type { StoreName } from '@tradewind/shop/ledger/ledger-sources.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** The log without any faults in between. */
export function faultFreeLog({ clock, durable }: Simulation): Log {
  return memoryLog({ clock, durable: durable.log });
}

/** Checks everything that outlives the processes with the ledger. */
export function checkLedger(simulation: Simulation, acknowledged: ReadonlySet<string>): Promise<CheckResult> {
  const { clock, durable } = simulation;
  const store = (name: StoreName) => {
    const kept = durable.stores[name];
    return storeSource(memoryEventStore({ topic: topics[name], name, clock, durable: kept }), () =>
      name === 'orders' ? acknowledgedOrders(kept.responses.values()) : [],
    );
  };
  return check(
    {
      stores: {
        orders: store('orders'),
        customers: store('customers'),
        inventory: store('inventory'),
        payments: store('payments'),
      },
      log: faultFreeLog(simulation),
      tasks: memoryTasks({ clock, random: { next: () => 0, id: () => '' }, durable: durable.tasks }),
      provider: bookSource(durable.providerBook),
      orderHistory: orderHistorySource(memoryReadModel(durable.history)),
      notifications: notificationsSource(memoryNotifications(durable.notifications)),
      parked: parkedSource(
        Object.fromEntries(
          Object.entries(durable.parkingLots).map(([group, kept]) => [
            group,
            memoryParkingLot({ clock, durable: kept }),
          ]),
        ),
      ),
      acknowledged: () => acknowledged,
    },
    { now: Infinity },
  );
}

/** Orders that have a stored 202. */
function* acknowledgedOrders(answers: Iterable<{ scope: string; status: number; body: unknown }>): Iterable<string> {
  for (const { status, body } of answers) {
    const { orderId } = body as { orderId?: string };
    if (status === 202 && orderId !== undefined) yield orderId;
  }
}
