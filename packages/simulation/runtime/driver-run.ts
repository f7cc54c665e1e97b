import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { Port } from '@tradewind/declaration/part.ts';
import type { Breach } from '../checks/breach.ts';
import type { Step } from '../plan/plan.ts';
import type { SimulatedProcess } from './process.ts';

/** What a driver says of all its runs. */
export interface DriverOptions {
  /** Values of settings, as the environment would give them. */
  readonly settings?: Record<string, string> | undefined;
  /** Names of invariants whose breaches are not reported. */
  readonly ignore?: readonly string[] | undefined;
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
