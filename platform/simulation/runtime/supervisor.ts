import { withHealth } from '@tradewind/chassis/http/health.ts';
import { mapParkingGroups, type ParkingGroup } from '@tradewind/access/parking-groups.ts';
import type { Adapters } from '@tradewind/embedded/adapters.ts';
import { createService, type ServiceDependencies } from '@tradewind/embedded/services.ts';
import { topics } from '@tradewind/contracts/topology.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { memoryParkingLot } from '@tradewind/log/parking/memory/lot.ts';
import { memoryNotifications } from '@tradewind/notifications/model/memory/model.ts';
import { memoryReadModel } from '@tradewind/order-history/read-model/memory/read-model.ts';
import type { StoreName } from '@tradewind/shop/ledger/ledger-sources.ts';
import { servicesHttp } from '../ports/http.ts';
import { faultyLog } from '../ports/log.ts';
import { faultyParkingLot } from '../ports/parking-lot.ts';
import { faultyNotifications, faultyReadModel } from '../ports/read-models.ts';
import { faultyProvider } from '../ports/provider.ts';
import { faultyStore } from '../ports/store.ts';
import { faultyTasks } from '../ports/tasks.ts';
import { plainTextTokens } from '../ports/tokens.ts';
import { SimulatedProcess } from './process.ts';
import type { RunningService, Replica } from './replica.ts';
import type { Simulation } from './simulation.ts';

/** A process that fails to start is started again after this time. */
const RESTART_DELAY_MS = 700;
/** A process that was told to stop is killed after this time. */
const STOP_TIMEOUT_MS = 15_000;

/** Starts the services' processes, and restarts them when they have ended, as Kubernetes does. */
export class Supervisor {
  readonly #simulation: Simulation;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  start(replica: Replica): void {
    if (replica.running) return;
    const { trace } = this.#simulation;
    const process = new SimulatedProcess(replica, (replica.runs += 1), this.#simulation);
    const { composition, connection } = composeService(this.#simulation, process);
    const { service, handler } = createService(replica.id.service, composition);
    const running: RunningService = { process, service, tasks: connection };
    replica.running = running;
    trace.note(process, 'starts');
    process.later(
      0,
      () =>
        void service.start().then(
          () => {
            if (process.dead) return;
            running.handler = withHealth(handler, service);
            trace.note(process, 'has started');
          },
          (error: unknown) => {
            trace.note(process, 'cannot start', () => String(error));
            this.crash(replica, { silent: false, downMs: RESTART_DELAY_MS });
          },
        ),
    );
  }

  /** Ends the replica's process. With `silent`, its broker notices only when the heartbeats stop. */
  crash(replica: Replica, { silent, downMs }: { silent: boolean; downMs: number }): void {
    const { running } = replica;
    if (!running) return;
    if (!silent) running.tasks.crash();
    this.#end(replica, running, downMs);
  }

  /** Lets the process finish its work, then starts another. */
  restart(replica: Replica, downMs: number): void {
    const { running } = replica;
    if (!running) return;
    const { process, service } = running;
    delete running.handler;
    this.#simulation.trace.note(process, 'is told to stop');
    const kill = this.#simulation.scheduler.after(STOP_TIMEOUT_MS * 1_000, () =>
      this.crash(replica, { silent: false, downMs }),
    );
    process.later(
      0,
      () =>
        void service
          .stop()
          .catch(() => undefined)
          .then(() => {
            kill();
            if (replica.running !== running) return;
            running.tasks.crash();
            this.#end(replica, running, downMs);
          }),
    );
  }

  #end(replica: Replica, { process }: RunningService, downMs: number): void {
    process.end();
    replica.running = undefined;
    this.#simulation.trace.note(process, 'has ended');
    this.#simulation.scheduler.after(downMs * 1_000, () => this.start(replica));
  }
}

function composeService(
  simulation: Simulation,
  process: SimulatedProcess,
): { composition: ServiceDependencies; connection: RunningService['tasks'] } {
  const { durable, logger } = simulation;
  const wakeup = simulation.wakeups.forProcess(process);
  const store = (name: StoreName) =>
    faultyStore(
      simulation,
      process,
      memoryEventStore({ topic: topics[name], name, clock: process.trueClock, wakeup, durable: durable.stores[name] }),
      name,
    );
  const lot = (group: ParkingGroup) =>
    faultyParkingLot(
      simulation,
      process,
      memoryParkingLot({ clock: process.trueClock, durable: durable.parkingLots[group] }),
      group,
    );
  const { tasks, connection } = faultyTasks(simulation, process);
  const history = memoryReadModel(durable.history);
  process.atEnd(() => void history.close());
  const adapters: Adapters = {
    stores: {
      orders: store('orders'),
      customers: store('customers'),
      inventory: store('inventory'),
      payments: store('payments'),
    },
    log: faultyLog(simulation, process),
    parkingLots: mapParkingGroups(lot),
    tasks,
    wakeup,
    close: () => Promise.resolve(),
  };
  return {
    connection,
    composition: {
      adapters,
      logger,
      clock: process.clock,
      random: process.random,
      settings: simulation.settings,
      history: faultyReadModel(simulation, process, history),
      notifications: faultyNotifications(process, memoryNotifications(durable.notifications)),
      provider: faultyProvider(simulation, process),
      http: servicesHttp(simulation, process),
      tokens: plainTextTokens(process),
      secret: 'known to the services',
    },
  };
}
