import { checkWorkGoesOn } from '../checks/progress.ts';
import { listTicks, listTimers } from '../checks/timers.ts';
import type { Clients } from '../client/clients.ts';
import type { Fault } from '../plan/faults.ts';
import { ALL_DATABASES, type Dependency } from '../plan/targets.ts';
import { LEAST_JUMP_MS, runUntil, timeLimit } from '../runtime/drain.ts';
import type { Simulation } from '../runtime/simulation.ts';
import type { Supervisor } from '../runtime/supervisor.ts';
import { describeTarget } from './describe-fault.ts';
import { redriveDeadLetters } from './redrive-dead-letters.ts';

/** The rest of the system works for this long between two jumps of the clocks. */
const BETWEEN_JUMPS_MS = 1_000;
/** A relay that has missed its hint finds an event with its next scan. A jump before that would make hours of those seconds. */
const PUBLISHES_WITHIN_MS = 5_000;
/** The jumps grow from this length by this factor, so that retries and timeouts get their turns early in an absence. */
const FIRST_JUMP_MS = 10_000;
const JUMP_GROWTH = 3;
/** After this many jumps, a visit with a short sleep is taken to poll, and holds up no further jump. */
const JUMPS_BEFORE_POLLING = 5;
/** Retries have become rare by the end of an absence, so the clocks jump over the waits of a command and of its saga. */
const BACKOFFS_MS = [30_000, 30_000, 300_000];
/** An absence is cut short after this many jumps, which a frequent schedule or visit can use up. */
const MOST_JUMPS = 100;

/** Keeps a service, a port or a server away for hours or days, while the rest of the system goes on. */
export class Absence {
  /** The total virtual time that clock jumps have skipped. */
  jumpedMs = 0;
  readonly #simulation: Simulation;
  readonly #supervisor: Supervisor;
  readonly #clients: Clients;
  #away: { absentee: string; since: number; until: number } | undefined;

  constructor(simulation: Simulation, supervisor: Supervisor, clients: Clients) {
    this.#simulation = simulation;
    this.#supervisor = supervisor;
    this.#clients = clients;
  }

  begin({ absentee, awayMs }: Extract<Fault, { kind: 'away' }>): void {
    const since = this.#simulation.clock.now();
    this.#away = { absentee, since, until: since + awayMs };
    if (!this.#takeDown(absentee)) void this.#supervisor.stopServices(absentee);
  }

  /** Lets the rest of the absence pass, after all other faults. An operator then redrives the dead letters that may be. */
  async end(): Promise<void> {
    if (!this.#away) return;
    const { absentee, since, until } = this.#away;
    const { clock, activeFaults, trace, timeouts } = this.#simulation;
    const isDependency = this.#takeDown(absentee);
    for (let jumps = 0; jumps < MOST_JUMPS && clock.now() < until; jumps += 1)
      await this.#pass(
        Math.min(until - clock.now(), FIRST_JUMP_MS * JUMP_GROWTH ** jumps),
        jumps >= JUMPS_BEFORE_POLLING,
      );
    const targets = this.#dependenciesOf(absentee);
    for (const target of targets) activeFaults.heal(target);
    timeouts.noteAbsence(
      targets.map((target) => target.replace('store:', '')),
      since,
    );
    if (!isDependency) this.#supervisor.startServices();
    const early = clock.now() < until ? ` early, since the clocks have jumped ${MOST_JUMPS} times` : '';
    trace.tell(() => ({ kind: 'fault', text: `${describeTarget(absentee)} is back${early}` }));
    await redriveDeadLetters(this.#simulation);
    await checkWorkGoesOn(this.#simulation);
    await this.#pass(0, true);
    for (const ms of BACKOFFS_MS) await this.#pass(ms, true);
  }

  /** @returns false if the absentee is a service */
  #takeDown(absentee: string): boolean {
    const { activeFaults, durable } = this.#simulation;
    const targets = this.#dependenciesOf(absentee);
    for (const target of targets) activeFaults.takeDown(target);
    if (targets.includes('tasks'))
      for (const session of [...durable.tasks.sessions.keys()]) durable.tasks.endSession(session);
    return targets.length > 0;
  }

  #dependenciesOf(absentee: string): Dependency[] {
    const { services, databases } = this.#simulation.system.targets;
    if (absentee === ALL_DATABASES) return databases;
    return services.some(({ name }) => name === absentee) ? [] : [absentee as Dependency];
  }

  async #pass(mostMs: number, passesPolls: boolean): Promise<void> {
    this.#jump(mostMs, passesPolls);
    await runUntil(this.#simulation, timeLimit(this.#simulation, BETWEEN_JUMPS_MS));
    if (this.#canPublish())
      await runUntil(this.#simulation, () => !this.#canPublish(), timeLimit(this.#simulation, PUBLISHES_WITHIN_MS));
  }

  /** Whether a service has an event that only waits for its relay, and not for the absentee. */
  #canPublish(): boolean {
    const { system, durable, activeFaults } = this.#simulation;
    if (activeFaults.isDown('log')) return false;
    return system.targets.services
      .filter(({ name }) => name !== this.#away?.absentee && !activeFaults.isDown(`store:${name}`))
      .some(({ name }) => durable.of(name).store.waitingEvents(0, 1).length > 0);
  }

  /** Jumps by up to `mostMs`, and stops at each time that a saga, a schedule or a visit waits for. */
  #jump(mostMs: number, passesPolls: boolean): void {
    const { clock, scheduler, trace } = this.#simulation;
    const dues = [
      ...listTimers(this.#simulation).flatMap((timer) => (timer.for === 'time' ? timer.dueAt : [])),
      ...listTicks(this.#simulation).map(({ at }) => at),
      ...this.#clients.sleepers.flatMap(({ until }) =>
        passesPolls && until - clock.now() < LEAST_JUMP_MS ? [] : until,
      ),
    ];
    const ms = Math.min(mostMs, ...dues.map((due) => due - clock.now()).filter((each) => each > 0));
    if (ms < BETWEEN_JUMPS_MS) return;
    trace.tell(() => ({ kind: 'skip', ms }));
    scheduler.skip(ms * 1_000);
    this.jumpedMs += ms;
  }
}
