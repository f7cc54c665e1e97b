import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { outboxChannel, type Outbox } from '@tradewind/event-store/outbox.ts';
import { RelayNotices } from '@tradewind/event-store/relay/notices.ts';
import type { SimulatedProcess } from './process.ts';
import type { SimulatedWakeups } from './wakeups.ts';

/** Lets the stores of a service's replicas exchange notices for their relays, as those on PostgreSQL do. */
export class StoreNotices {
  readonly #wakeups: SimulatedWakeups;
  readonly #stores = new Map<SimulatedProcess, { service: string; notices: RelayNotices }>();

  constructor(wakeups: SimulatedWakeups) {
    this.#wakeups = wakeups;
  }

  /** @param local the wakeup of the process */
  openStore<Store extends Outbox>(
    process: SimulatedProcess,
    { service, local }: { service: string; local: Wakeup },
    open: (wakeup: Wakeup) => Store,
  ): Store {
    const notices = new RelayNotices(process.clock, local, (name) => {
      for (const [other, store] of this.#stores)
        if (other !== process && store.service === service)
          this.#wakeups.carry(other, () => store.notices.receive(name), name);
    });
    this.#stores.set(process, { service, notices });
    process.atEnd(() => this.#stores.delete(process));
    const lanes = [outboxChannel(service, 'log'), outboxChannel(service, 'tasks')];
    const store = open({
      listen: local.listen,
      wake: (channel) =>
        process.later(0, () => {
          local.wake(channel);
          if (lanes.includes(channel)) notices.tell(channel);
        }),
    });
    const scan: Outbox['scan'] = async (lane, floor, limit) => {
      const rows = await store.scan(lane, floor, limit);
      notices.noteScan(outboxChannel(service, lane), rows);
      return rows;
    };
    return { ...store, scan };
  }
}
