import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { Port } from '@tradewind/declaration/part.ts';
import type { Breach } from './checks/breach.ts';
import type { Clients } from './client/clients.ts';
import type { Fault } from './plan/faults.ts';
import type { SimulatedProcess } from './runtime/process.ts';
import type { Simulation } from './runtime/simulation.ts';

/** Something that a user does, at an instant in ms after the set-up. It is data, so that a plan can shrink. */
export interface Step {
  at: number;
}

/**
 * Drives a system through a simulation. `workload(…)` compiles to one. A system whose ports or checks need more than a
 * workload can say exports one from the file that its `workload` names.
 */
export interface Driver<S extends Step = Step> {
  readonly kind: 'driver';
  /** Values of settings, as the environment would give them. */
  readonly settings?: Record<string, string> | undefined;
  /** Names of invariants whose breaches are not reported. */
  readonly ignore?: readonly string[] | undefined;
  /** What the seed decides. `poisonRecords` that are aimed at its steps replace those that would be drawn. */
  plan(seed: number): { steps: S[]; poisonRecords?: Fault[] };
  /** Called once for each run, before any process starts. */
  begin(simulation: Simulation, clients: Clients): DriverRun<S>;
}

/** One run of a driver. Its requests are work of the `Clients`, so that the run waits for them. */
export interface DriverRun<S extends Step = Step> {
  setUp(): void;
  perform(step: S): void;
  /** Called at rest, while virtual time passes. */
  findBreaches(): Promise<Breach[]>;
  /** Ids that clients were told are accepted, for the ledger. */
  readonly acknowledged?: ReadonlySet<string>;
  /** Figures of the run, by what they count. */
  counts?(): Record<string, number>;
  /** A process's adapter of a port, with faults of the driver's own; undefined for the usual ones. */
  adapt?(port: Port, adapter: unknown, process: SimulatedProcess): unknown;
  /** Wraps a process's client of the other services. */
  observeHttp?(http: HttpClient): HttpClient;
  /** What is in flight in the system's own ports. */
  pendingWork?(): Iterable<string>;
  /** Ends the claims that a service holds in its own ports, as its server does for a process that it presumes dead. */
  presumeDead?(service: string): void;
  /** Mends the cause of a failed compensation, and resumes the saga, in the place of the usual request. */
  resume?(id: string): void;
}
