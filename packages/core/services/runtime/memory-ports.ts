import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { DurableState } from '@tradewind/event-store/memory/durable.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { DurableLog } from '@tradewind/log/memory/durable.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { DurableParkingLot, memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { DurableTasks } from '@tradewind/tasks/memory/durable.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import type { Port } from '../../parts/part.ts';
import { memoryKeyStore } from '../../privacy/keys/memory/store.ts';
import { accessOf, hasParkingLot } from '../access.ts';
import type { DeclaredService } from '../service.ts';
import { simulateOwnPorts } from './own-ports.ts';
import { defaultsOf, type ServicePorts, type SettingValues } from './service-ports.ts';

/** The in-memory storage of one service. */
interface ServiceMemory {
  store: DurableState;
  lot: DurableParkingLot;
  ports: Map<Port, unknown>;
}

/** In-memory brokers and databases for a whole system. They outlive the simulated processes that connect to them. */
export class SystemMemory {
  readonly log = new DurableLog();
  readonly tasks = new DurableTasks();
  readonly keys = memoryKeyStore();
  readonly wakeup = localWakeup();
  readonly #services = new Map<string, ServiceMemory>();

  of(service: string): ServiceMemory {
    const kept = this.#services.get(service) ?? {
      store: new DurableState(),
      lot: new DurableParkingLot(),
      ports: new Map<Port, unknown>(),
    };
    this.#services.set(service, kept);
    return kept;
  }

  /** Returns the state that a port's simulated adapter gets from `durable`. `create` must build it as the port does. */
  keptBy<State>(service: string, port: Port, create: () => State): State {
    const { ports } = this.of(service);
    if (!ports.has(port)) ports.set(port, create());
    return ports.get(port) as State;
  }

  /** Creates the in-memory ports for one process of a service, with the simulated adapters of its own ports. */
  portsOf(
    declared: DeclaredService,
    runtime: ServiceRuntime,
    { http, settings }: { http?: HttpClient; settings?: SettingValues } = {},
  ): ServicePorts {
    const { name, needs } = declared;
    const { clock, random } = runtime;
    const { wakeup } = this;
    const { log, tasks } = accessOf(declared);
    const kept = this.of(name);
    const values = { ...defaultsOf(declared), ...settings };
    return {
      wakeup,
      http,
      store: needs.store
        ? memoryEventStore({ topic: topicOf(name), name, clock, wakeup, durable: kept.store })
        : undefined,
      log: log && memoryLog({ clock, wakeup, durable: this.log }),
      tasks: tasks && memoryTasks({ clock, random, wakeup, durable: this.tasks }),
      lot: hasParkingLot(declared) ? memoryParkingLot({ clock, durable: kept.lot }) : undefined,
      keys: declared.personal && this.keys,
      adapters: simulateOwnPorts(declared, { runtime, settings: values, durable: kept.ports }),
    };
  }
}
