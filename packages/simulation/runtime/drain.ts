import { hasRunId } from '@tradewind/core/parts/schedule-names.ts';
import { parkedKeysByGroup, pendingWork } from '../checks/pending-work.ts';
import { listTicks, listTimers, type AwaitedTimer } from '../checks/timers.ts';
import type { Clients } from '../client/clients.ts';
import type { Operators } from '../client/operators.ts';
import { Leftovers } from '../releases/leftovers.ts';
import type { Simulation } from './simulation.ts';

/**
 * All work must end within this much virtual time, counted from the last fault, or from the last moment at which the
 * system only waited for timers.
 */
export const LIVENESS_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_US = 250_000;
/** The clocks jump only over waits of at least this length. */
export const LEAST_JUMP_MS = 5_000;
/** Short waits that keep repeating for this long, as when a visit polls, no longer prevent a clock jump. */
const MOST_POLLING_MS = 10_000;
/**
 * Limit on clock jumps. A timer that sets itself again, or a visit that never ends, would keep a run going for ever.
 */
const MOST_JUMPS = 500;
const MOST_WAITED_MS = 600_000;
/** Each jump to a tick raises these two limits, for the saga that the tick starts. */
const FOR_EACH_TICK = { jumps: 10, waitedMs: 20_000 };
/** Limit on resuming a saga. A compensation that has failed this often will not succeed. */
const MOST_RESUMPTIONS = 2;

/** Lets virtual time pass until `condition` holds. @returns whether it did before `isOver` */
export async function runUntil(
  { scheduler }: Simulation,
  condition: () => boolean,
  isOver: () => boolean = () => false,
): Promise<boolean> {
  let met = false;
  let over = false;
  const check = (): void => {
    met = condition();
    over = isOver();
    if (!met && !over) scheduler.after(POLL_INTERVAL_US, check);
  };
  check();
  await scheduler.run(() => met || over);
  return met;
}

/**
 * Starts a time limit.
 * @returns a function that says whether `ms` of virtual time have passed since now.
 */
export function timeLimit({ clock }: Simulation, ms: number): () => boolean {
  const end = clock.now() + ms;
  return () => clock.now() >= end;
}

/**
 * Lets a run settle after its faults. Simulated human operators redrive parked records and resume failed compensations.
 * When everything only waits for timers, the clocks jump forward. Schedules tick only while a visit or a saga that no
 * schedule has started still waits.
 */
export class Drain {
  /** The total virtual time that clock jumps have skipped. */
  jumpedMs = 0;
  readonly #simulation: Simulation;
  readonly #clients: Clients;
  readonly #operators: Operators;
  readonly #leftovers: Leftovers | undefined;
  readonly #resumptions = new Map<string, number>();
  #isOver: () => boolean;
  #jumps = 0;
  readonly #begunAt: number;
  #jumpedAt: number;

  constructor(simulation: Simulation, clients: Clients, operators: Operators) {
    this.#simulation = simulation;
    this.#clients = clients;
    this.#operators = operators;
    this.#leftovers = simulation.plan.release && new Leftovers(simulation);
    this.#begunAt = this.#jumpedAt = simulation.clock.now();
    this.#isOver = timeLimit(simulation, LIVENESS_TIMEOUT_MS);
  }

  /**
   * Runs until the system has settled.
   * @returns the work that is still in flight at the timeout.
   */
  async run(): Promise<string[]> {
    const simulation = this.#simulation;
    const isAtRest = await runUntil(
      simulation,
      () => this.#check(),
      () => this.#isOver() || this.#isEndless() || this.#leftovers?.hasFailed === true,
    );
    if (isAtRest) return [];
    return [
      ...(this.#isEndless()
        ? [`the run reaches its limit of ${MOST_JUMPS} jumps in time, or of 10 minutes between them`]
        : []),
      ...listTimers(simulation).flatMap((timer) => (timer.for === 'ever' ? [] : timer.what)),
      ...listTicks(simulation).flatMap(({ at, what }) => (at <= simulation.clock.now() ? what : [])),
      ...parkedKeysByGroup(simulation).map(({ group, keys }) => `${group} has parked ${keys.join(' ')}`),
      ...pendingWork(simulation),
      ...this.#clients.sleepers.map(({ who }) => `${who} still sleeps`),
      ...(this.#clients.busy ? ['a user still waits for an answer'] : []),
    ];
  }

  /**
   * Polls the run once: redrives parked records, resumes failed sagas, or jumps the clocks, as needed.
   * @returns whether the run has settled.
   */
  #check(): boolean {
    const simulation = this.#simulation;
    if (this.#awaitsLeftovers()) return false;
    const timers = listTimers(simulation).filter((timer) => timer.for !== 'ever');
    const ticks = this.#steerSchedules(timers);
    if (this.#clients.busy || !pendingWork(simulation).next().done) return false;
    const failed = timers.filter((timer) => timer.for === 'operator');
    for (const timer of failed) this.#resume(timer);
    if (failed.length > 0 || timers.some((timer) => timer.for === 'answer')) return false;
    const dues = [
      ...timers.flatMap((timer) => (timer.for === 'time' ? timer.dueAt : [])),
      ...this.#clients.sleepers.map(({ until }) => until),
    ];
    if (dues.length > 0) this.#wait(dues, ticks);
    return dues.length + ticks.length === 0;
  }

  /** Redrives parked records, on which a pending response may depend. A release gets no such help, but time. */
  #awaitsLeftovers(): boolean {
    if (this.#leftovers) return this.#leftovers.hasAny();
    for (const { group } of parkedKeysByGroup(this.#simulation)) this.#operators.redrive(group);
    return false;
  }

  /**
   * Stops the schedules unless something else than their own runs waits.
   * @returns the times of the next ticks.
   */
  #steerSchedules(timers: AwaitedTimer[]): number[] {
    const { schedules, clock } = this.#simulation;
    const { busy, sleepers } = this.#clients;
    schedules.keepRunning(busy || sleepers.length > 0 || timers.some(({ what }) => !hasRunId(what)), clock.now());
    return listTicks(this.#simulation).map(({ at }) => at);
  }

  #resume({ saga, id }: Extract<AwaitedTimer, { for: 'operator' }>): void {
    const { driven } = this.#simulation;
    if (driven?.resume) return driven.resume(id);
    const times = this.#resumptions.get(`${saga} ${id}`) ?? 0;
    this.#resumptions.set(`${saga} ${id}`, times + 1);
    if (times < MOST_RESUMPTIONS) this.#operators.resume(saga, id);
  }

  #isEndless(): boolean {
    const { clock, schedules } = this.#simulation;
    return (
      this.#jumps >= MOST_JUMPS + schedules.jumps * FOR_EACH_TICK.jumps ||
      clock.now() - this.#begunAt - this.jumpedMs > MOST_WAITED_MS + schedules.jumps * FOR_EACH_TICK.waitedMs
    );
  }

  /**
   * Waits for the earliest of these times, or jumps there or to an earlier tick. An overdue timer or tick counts as
   * work, so the timeout keeps running.
   */
  #wait(dues: number[], ticks: number[]): void {
    const { clock, scheduler, trace, schedules } = this.#simulation;
    const waits = dues.map((due) => due - clock.now());
    const tickMs = Math.min(...ticks) - clock.now();
    if (Math.min(tickMs, ...waits) <= 0) return;
    const isPolling = clock.now() - this.#jumpedAt > MOST_POLLING_MS;
    const waitMs = Math.min(...waits.filter((each) => !isPolling || each >= LEAST_JUMP_MS));
    if (waitMs >= LEAST_JUMP_MS && waitMs < Infinity) {
      const ms = Math.min(waitMs, tickMs);
      if (ms === tickMs) schedules.jumps += 1;
      trace.tell(() => ({ kind: 'skip', ms }));
      scheduler.skip(ms * 1_000);
      this.#jumps += 1;
      this.jumpedMs += ms;
      this.#jumpedAt = clock.now();
    }
    this.#isOver = timeLimit(this.#simulation, LIVENESS_TIMEOUT_MS);
  }
}
