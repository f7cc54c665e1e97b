import { queueChannel } from '@tradewind/tasks/topology.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { listTicks, listTimers } from '../checks/timers.ts';
import type { Clients } from '../client/clients.ts';
import type { Fault } from '../plan/faults.ts';
import type { Dependency } from '../plan/targets.ts';
import { LEAST_JUMP_MS, runUntil, timeLimit } from '../runtime/drain.ts';
import type { Simulation } from '../runtime/simulation.ts';
import type { Supervisor } from '../runtime/supervisor.ts';

/** The rest of the system works for this long between two jumps of the clocks. */
const BETWEEN_JUMPS_MS = 1_000;
/** The jumps grow from this length by this factor, so that retries and timeouts get their turns early in an absence. */
const FIRST_JUMP_MS = 10_000;
const JUMP_GROWTH = 3;
/** After this many jumps, a visit with a short sleep is taken to poll, and holds up no further jump. */
const PATIENT_JUMPS = 5;
/** Retries have become rare by the end of an absence, so the clocks jump over the waits of a command and of its saga. */
const BACKOFFS_MS = [30_000, 30_000, 300_000];
/** An absence is cut short after this many jumps, which a frequent schedule or visit can use up. */
const MOST_JUMPS = 100;

/** Keeps a service or port away for hours or days, while the rest of the system goes on. */
export class Absence {
  /** The total virtual time that clock jumps have skipped. */
  jumpedMs = 0;
  readonly #simulation: Simulation;
  readonly #supervisor: Supervisor;
  readonly #clients: Clients;
  #away: { absentee: string; until: number } | undefined;

  constructor(simulation: Simulation, supervisor: Supervisor, clients: Clients) {
    this.#simulation = simulation;
    this.#supervisor = supervisor;
    this.#clients = clients;
  }

  begin({ absentee, awayMs }: Extract<Fault, { kind: 'away' }>): void {
    const { clock, activeFaults } = this.#simulation;
    this.#away = { absentee, until: clock.now() + awayMs };
    if (isPort(absentee)) activeFaults.takeDown(absentee);
    else void this.#supervisor.stopServices(absentee);
  }

  /** Lets the rest of the absence pass, after all other faults. An operator then redrives the dead letters. */
  async end(): Promise<void> {
    if (!this.#away) return;
    const { absentee, until } = this.#away;
    const { clock, activeFaults, trace } = this.#simulation;
    if (isPort(absentee)) activeFaults.takeDown(absentee);
    for (let jumps = 0; jumps < MOST_JUMPS && clock.now() < until; jumps += 1)
      await this.#pass(Math.min(until - clock.now(), FIRST_JUMP_MS * JUMP_GROWTH ** jumps), jumps >= PATIENT_JUMPS);
    if (isPort(absentee)) activeFaults.heal(absentee);
    else this.#supervisor.startServices();
    const early = clock.now() < until ? ` early, since the clocks have jumped ${MOST_JUMPS} times` : '';
    trace.tell(() => ({ kind: 'fault', text: `${absentee.replace('port:', '')} is back${early}` }));
    await this.#redrive();
    await this.#pass(0, true);
    for (const ms of BACKOFFS_MS) await this.#pass(ms, true);
  }

  async #pass(mostMs: number, passesPolls: boolean): Promise<void> {
    this.#jump(mostMs, passesPolls);
    await runUntil(this.#simulation, timeLimit(this.#simulation, BETWEEN_JUMPS_MS));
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

  /** A command for a port that is away may use up its attempts. That is no mistake, since it is kept for an operator. */
  async #redrive(): Promise<void> {
    const { durable, clock, wakeups, system } = this.#simulation;
    const tasks = memoryTasks({ clock, random: seededRandom(0), durable: durable.tasks });
    for (const queue of system.targets.queues) if ((await tasks.redrive(queue)) > 0) wakeups.wake(queueChannel(queue));
  }
}

function isPort(absentee: string): absentee is Dependency & `port:${string}` {
  return absentee.startsWith('port:');
}
