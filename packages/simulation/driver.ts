import type { Clients } from './client/clients.ts';
import type { Planner, Step } from './plan/plan.ts';
import type { DriverOptions, DriverRun } from './runtime/driver-run.ts';
import type { Simulation } from './runtime/simulation.ts';

/**
 * Drives a system through a simulation. `workload(…)` compiles to a driver. A system that needs more than a workload
 * can express exports its own driver from the file that its `workload` names.
 */
export interface Driver<S extends Step = Step> extends Planner<S>, DriverOptions {
  readonly kind: 'driver';
  /** Called once for each run, before any process starts. */
  begin(simulation: Simulation, clients: Clients): DriverRun<S>;
}
