import { HintOutlet } from '@tradewind/chassis/hints/outlet.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import { outboxChannel, type Outbox } from '@tradewind/event-store/outbox.ts';
import { RelayNotices } from '@tradewind/event-store/relay/notices.ts';
import type { SimulatedProcess } from './process.ts';

const MOST_DELAY_US = 1_500;

interface Pod {
  service: string;
  outlet: HintOutlet;
  notices: RelayNotices;
}

/** Connects processes as pods are: a wakeup stays in its process, but for the notices to a relay and the hints to a gateway. */
export class PodSignals {
  readonly #pods = new Map<SimulatedProcess, Pod>();

  /** Makes a process a pod until it ends. @returns its `Wakeup` */
  add(process: SimulatedProcess, service: string): HintOutlet {
    const outlet = new HintOutlet(localWakeup(), process.clock);
    const notices = new RelayNotices(process.clock, outlet, (name) => {
      for (const [other, pod] of this.#pods)
        if (other !== process && pod.service === service)
          other.later(other.delayRandom.next() * MOST_DELAY_US, () => pod.notices.receive(name));
    });
    this.#pods.set(process, { service, outlet, notices });
    process.atEnd(() => {
      this.#pods.delete(process);
      outlet.close();
    });
    return outlet;
  }

  /** Opens a store that exchanges notices, as one on PostgreSQL does. @returns undefined if the process is no pod */
  openStore<Store extends Outbox>(process: SimulatedProcess, open: (wakeup: Wakeup) => Store): Store | undefined {
    const pod = this.#pods.get(process);
    if (!pod) return undefined;
    const { service, outlet, notices } = pod;
    const store = open({
      listen: outlet.listen,
      wake: (channel) =>
        process.later(0, () => {
          outlet.wake(channel);
          notices.tell(channel);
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
