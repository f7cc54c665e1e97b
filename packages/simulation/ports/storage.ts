import type { Clock } from '@tradewind/chassis/clock.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';
import { accessOf, hasParkingLot } from '@tradewind/core/services/access.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { databaseOf } from '../plan/targets.ts';
import { faultyContinuity } from '../restores/restorable-store.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { faultyLog, type LogOptions } from './log.ts';
import { ownAdapters } from './own-ports.ts';
import { faultyParkingLot } from './parking-lot.ts';
import { faultyStore } from './store.ts';
import { enqueueInCommit } from './tasks.ts';

/** What the process of a service gives its storage. A tool that opens the storage gives none of it. */
interface Hosting {
  wakeup: Wakeup;
  log: LogOptions;
}

/** Creates a process's adapters for all that a service stores: its database, the log, and its own ports. */
export function storagePorts(
  simulation: Simulation,
  process: SimulatedProcess,
  { declared, runtime }: { declared: DeclaredService; runtime: ServiceRuntime },
  hosting?: Hosting,
): ServicePorts {
  const { name, needs } = declared;
  const clock: Clock = { ...process.databaseClock, scheduling: runtime.clock.scheduling };
  const wakeup = hosting?.wakeup ?? simulation.wakeups.forProcess(process);
  const lot = hasParkingLot(declared) && memoryParkingLot({ clock, durable: simulation.durable.of(name).lot });
  return {
    wakeup,
    restorable: simulation.plan.restorable === true,
    ...(needs.store && storePorts(simulation, process, { name, clock, wakeup, isHosted: hosting !== undefined })),
    ...(lot && {
      lot: faultyParkingLot(simulation, process, lot, { service: name, database: databaseOf(name, needs.store) }),
    }),
    keys: declared.personal && simulation.durable.keys,
    log: accessOf(declared).log && simulation.aroundLog(faultyLog(simulation, process, name, hosting?.log)),
    adapters: ownAdapters(simulation, process, declared, runtime),
  };
}

function storePorts(
  simulation: Simulation,
  process: SimulatedProcess,
  { name, clock, wakeup, isHosted }: { name: string; clock: Clock; wakeup: Wakeup; isHosted: boolean },
): Pick<ServicePorts, 'store' | 'continuity'> {
  const [durable, enqueue] = [simulation.durable.of(name).store, enqueueInCommit(simulation, process)];
  const open = (told: Wakeup) =>
    memoryEventStore({ topic: topicOf(name), name, clock, wakeup: told, enqueue, durable });
  const store = isHosted
    ? simulation.storeNotices.openStore(process, { service: name, local: wakeup }, open)
    : open(wakeup);
  return {
    store: faultyStore(simulation, process, store, name),
    ...(simulation.plan.restorable && { continuity: faultyContinuity(simulation, process, store, name) }),
  };
}
