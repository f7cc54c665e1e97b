import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { Version } from '../plan/plan.ts';
import { createClock } from '../time/process-clock.ts';
import type { Scheduler } from '../time/scheduler.ts';
import type { ActiveFaults } from '../faults/active-faults.ts';
import type { Trace } from './trace.ts';

/** A simulation begins at 2026-01-01T00:00:00Z, unless its driver says otherwise. */
export const SIMULATION_EPOCH_MS = Date.UTC(2026, 0, 1);

/** The simulated machine on which a process runs. */
export interface Machine {
  readonly name: string;
  readonly index: number;
  /** The offset of the machine's clock from the true time. */
  skewMs: number;
  /** The factor by which calls from this machine take longer. */
  slowness: number;
  /** During a release: the version of the next process that starts here. */
  version?: Version | undefined;
}

/** The parts of a simulation that all processes share. */
export interface ProcessEnvironment {
  /** The seed from which each process's random streams are derived. */
  readonly seed: number | string;
  /** The time at which the run begins, in epoch milliseconds. */
  readonly beginsAt?: number;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly activeFaults: ActiveFaults;
  /** Called with an uncaught error of a task, which would have ended a real process. */
  reportUncaught(process: SimulatedProcess, error: unknown): void;
}

/**
 * One simulated process of a service, from its start to its end. Its pending timers and calls never fire after that.
 */
export class SimulatedProcess {
  readonly name: string;
  /** Identifies the process in the trace's hash. */
  readonly index: number;
  readonly machine: Machine;
  readonly version: Version | undefined;
  readonly environment: ProcessEnvironment;
  /** The machine's clock, which faults can set wrong. */
  readonly clock: Clock;
  /** The true time. Its timers fire only while this process runs. */
  readonly trueClock: Clock;
  /** The time as the databases see it, which a fault can step. Its timers are those of `trueClock`. */
  readonly databaseClock: Clock;
  readonly random: Random;
  /** Delays have their own random stream, so that the process's own draws do not depend on them. */
  readonly delayRandom: Random;
  /** Whether the process shut down gracefully, as opposed to crashing. */
  hasStopped = false;
  /** When the last hint that is on its way arrives, in the scheduler's time. */
  lastHintAt = 0;
  /** When the process has stood still, by the true clock. Its end counts as a standstill that lasts for ever. */
  readonly standstills: { from: number; to: number }[] = [];
  readonly #atEnd = new Set<() => void>();
  #state: 'up' | 'paused' | 'dead' = 'up';
  #pauses = 0;
  #missed: (() => void)[] = [];

  constructor(machine: Machine, run: number, options: ProcessEnvironment) {
    const { seed, scheduler, activeFaults, beginsAt = SIMULATION_EPOCH_MS } = options;
    this.version = machine.version;
    this.machine = machine;
    this.environment = options;
    this.name = `${machine.name}.${run}`;
    this.index = machine.index * 100 + run;
    this.random = seededRandom(`${seed}:${this.name}`);
    this.delayRandom = seededRandom(`${seed}:${this.name}:chance`);
    const later = (us: number, task: () => void) => this.later(us, task);
    const elapsed = () => beginsAt + Math.floor(scheduler.now / 1_000);
    this.clock = createClock({ now: () => elapsed() + machine.skewMs, elapsed, later });
    this.trueClock = createClock({ now: elapsed, later });
    this.databaseClock = createClock({ now: () => elapsed() + activeFaults.databaseSkewMs, elapsed, later });
  }

  get dead(): boolean {
    return this.#state === 'dead';
  }

  get paused(): boolean {
    return this.#state === 'paused';
  }

  /** Runs `task` as the process's code in `us` microseconds: later if it is paused, never if it is dead. */
  later(us: number, task: () => void): () => void {
    return this.environment.scheduler.after(us, () => this.#run(task));
  }

  /** Runs `task` when this process ends; the returned function cancels that. */
  atEnd(task: () => void): () => void {
    this.#atEnd.add(task);
    return () => void this.#atEnd.delete(task);
  }

  /** Pauses the process until `resume` has been called as often as `pause`. */
  pause(): void {
    this.#pauses += 1;
    if (this.#state !== 'up') return;
    this.#state = 'paused';
    this.standstills.push({ from: this.trueClock.now(), to: Infinity });
  }

  /** Ends a pause, and runs the missed tasks, each with all its consequences before the next. */
  resume(): void {
    this.#pauses -= 1;
    if (this.#state !== 'paused' || this.#pauses > 0) return;
    this.#state = 'up';
    const standstill = this.standstills.at(-1);
    if (standstill) standstill.to = this.trueClock.now();
    for (const task of this.#missed.splice(0)) this.later(0, task);
  }

  end(): void {
    if (this.dead) return;
    if (!this.paused) this.standstills.push({ from: this.trueClock.now(), to: Infinity });
    this.#state = 'dead';
    this.#missed = [];
    for (const task of [...this.#atEnd]) task();
    this.#atEnd.clear();
  }

  #run(task: () => void): void {
    if (this.#state === 'paused') this.#missed.push(task);
    if (this.#state !== 'up') return;
    try {
      task();
    } catch (error) {
      this.environment.reportUncaught(this, error);
    }
  }
}
