import type { Logger } from '@tradewind/chassis/logger.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { SettingValues } from '@tradewind/declaration/runtime/create-service.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import { createSimulatedProvider, type SimulatedProvider } from '@tradewind/payments/provider/simulated.ts';
import type { Plan } from '../plan/plan.ts';
import type { SimulatedSystem } from '../simulated-system.ts';
import type { Breach } from '../checks/breach.ts';
import { createClock } from '../time/process-clock.ts';
import { Scheduler } from '../time/scheduler.ts';
import { ActiveFaults } from '../faults/active-faults.ts';
import { DurableStorage } from './durable-storage.ts';
import { SimulatedWakeups } from './wakeups.ts';
import { SIMULATION_EPOCH_MS, type SimulatedProcess } from './process.ts';
import { Replica } from './replica.ts';
import { createTraceLogger } from './trace-logger.ts';
import { Trace } from './trace.ts';

/** One run's whole state, except for the memory of its processes. */
export class Simulation {
  readonly seed: number;
  readonly scheduler = new Scheduler();
  readonly system: SimulatedSystem;
  readonly durable: DurableStorage;
  readonly activeFaults = new ActiveFaults();
  readonly wakeups = new SimulatedWakeups(this.scheduler);
  readonly trace: Trace;
  /** Breaches seen at a port, also those without consequences. */
  readonly portBreaches: Breach[] = [];
  /** Orders of which a read could not be checked with the orders service. */
  readonly uncheckedOrders = new Set<string>();
  readonly logger: Logger;
  readonly replicas: Replica[];
  /** Settings that differ from their defaults, for each service that has them. */
  readonly settings: SettingValues;
  /** The payment provider is an external service: it does not crash. */
  readonly provider: SimulatedProvider;
  /** The true time. */
  readonly clock = createClock({
    now: () => SIMULATION_EPOCH_MS + Math.floor(this.scheduler.now / 1_000),
    later: (us, task) => this.scheduler.after(us, task),
  });

  constructor(
    { seed, replicas, stepTimeoutMs }: Plan,
    { traced, system }: { traced: boolean; system: SimulatedSystem },
  ) {
    this.seed = seed;
    this.system = system;
    this.durable = new DurableStorage(system);
    this.settings = { STEP_TIMEOUT_MS: stepTimeoutMs };
    this.trace = new Trace(() => this.scheduler.now, traced);
    this.logger = createTraceLogger(this.trace);
    this.replicas = Object.entries(replicas)
      .flatMap(([service, length]) => Array.from({ length }, (_, index) => ({ service, index })))
      .map((id, index) => new Replica(id, index));
    this.provider = createSimulatedProvider({
      book: this.durable.providerBook,
      clock: this.clock,
      random: seededRandom(`${seed}:provider`),
    });
  }

  reportUncaught({ name }: SimulatedProcess, error: unknown): void {
    this.portBreaches.push({
      invariant: 'no-uncaught-error',
      subject: name,
      detail: error instanceof Error ? (error.stack ?? error.message) : String(error),
    });
  }

  /** @returns undefined for the gateway */
  declarationOf(service: string): DeclaredService | undefined {
    return this.system.services.find(({ name }) => name === service);
  }

  replicasOf(service: string): Replica[] {
    return this.replicas.filter(({ id }) => id.service === service);
  }
}
