import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { Port } from '@tradewind/core/parts/part.ts';
import type { Breach } from '../checks/breach.ts';
import type { Step } from '../plan/plan.ts';
import type { SimulatedProcess } from './process.ts';

/** The options of a driver that apply to all its runs. */
export interface DriverOptions {
  /** Values of settings, as the environment would give them. */
  readonly settings?: Record<string, string> | undefined;
  /** The time at which each run begins, in epoch milliseconds. */
  readonly beginsAt?: number | undefined;
  /** Names of invariants whose breaches are not reported. */
  readonly ignore?: readonly string[] | undefined;
}

/** One run of a driver. It sends its requests through `Clients`, so that the run waits for them. */
export interface DriverRun<S extends Step = Step> {
  setUp(): void;
  perform(step: S): void;
  /** Runs the driver's checks that must hold at every moment. It is called after each call of a user-defined port. */
  readonly checkAlways?: (() => void) | undefined;
  /** Runs the driver's own checks once the system has settled. Virtual time passes meanwhile. */
  findBreaches(): Promise<Breach[]>;
  /** Ids that clients were told are accepted, for the ledger. */
  readonly acknowledged?: ReadonlySet<string>;
  /** Returns the run's statistics, keyed by what they count. */
  counts?(): Record<string, number>;
  /** Says of each thing that must happen in some run how often it has happened in this one, once the checks have run. */
  readonly sometimes?: Record<string, number>;
  /** Wraps a process's port adapter with the driver's own faults. Returning undefined selects the standard faults. */
  adapt?(port: Port, adapter: unknown, process: SimulatedProcess): unknown;
  /** Wraps a process's client of the other services. */
  observeHttp?(http: HttpClient): HttpClient;
  /** Lists the work that is in flight in user-defined ports. */
  pendingWork?(): Iterable<string>;
  /** Ends the claims that a service holds in its own ports, as its server does for a process that it presumes dead. */
  presumeDead?(service: string): void;
  /** Fixes the cause of a failed compensation and resumes the saga, instead of the standard resume request. */
  resume?(id: string): void;
}
