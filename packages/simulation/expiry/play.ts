import type { Random } from '@tradewind/chassis/random.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { timesOf } from '@tradewind/core/retention/period.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { queueChannel } from '@tradewind/tasks/topology.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import type { Breach } from '../checks/breach.ts';
import { ledgerBreaches } from '../checks/find-breaches.ts';
import { pendingWork } from '../checks/pending-work.ts';
import { Operators } from '../client/operators.ts';
import { between, chance, oneOf } from '../plan/draw.ts';
import { injectDisaster } from '../restores/disasters.ts';
import type { OperatorContext } from '../restores/operator.ts';
import { runUntil, timeLimit } from '../runtime/drain.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { ExpiryChecks, findChangedViews } from './checks.ts';
import { runExpiryJob } from './job.ts';

/** The consumer group of a listener that has stopped reading. */
const LISTENER = 'engine.stalled-listener';
const SETTLED_WITHIN_MS = 240_000;
const REPEATS = 6;
/** A pass ends within this time, so a backup from its beginning is put back after it. */
const RESTORED_AFTER_MS = 5_000;

/**
 * Lets the data of a sound run expire: first up to some moment of the run, and then all. The job is killed, old commands and starts
 * come again, views are rebuilt, and a database or the log is lost meanwhile.
 */
export class ExpiryPlay {
  readonly #context: OperatorContext;
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #checks: ExpiryChecks;
  #passes = 0;

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#simulation = context.simulation;
    this.#random = seededRandom(`${context.simulation.seed}:expiry`);
    this.#checks = new ExpiryChecks(context.simulation);
  }

  async run(): Promise<Breach[]> {
    const { system, durable, clock, breaches } = this.#simulation;
    const known = breaches.length;
    const steps = [
      () => this.#expireUpTo(oneOf(this.#random, [...this.#checks.times, this.#simulation.beginsAt])),
      () => this.#repeat(),
      () => this.#stallListener(),
      () => this.#expireUpTo(clock.now() + 60_000),
      () => this.#rebuild(),
      () => this.#repeat(),
    ];
    for (const step of steps) {
      await step();
      const found = [...breaches.slice(known), ...this.#checks.findBreaches()];
      if (found.length > 0) return found;
      durable.log.groups.delete(LISTENER);
    }
    const ledger = await check(system, memorySources(system, durable, clock), { now: Infinity });
    const found = [...this.#checks.findLeftovers(), ...ledgerBreaches(ledger)];
    for await (const breach of findChangedViews(this.#simulation)) found.push(breach);
    return found;
  }

  async #expireUpTo(time: number): Promise<void> {
    const { periodMs, passMs } = timesOf(this.#simulation.system.retention);
    await this.#jumpTo(time + periodMs + passMs - 60_000);
    this.#loseData();
    await this.#pass(between(this.#random, 1, 60));
    // The killed job's lease ends first, by the earliest of all clocks.
    const { clock, activeFaults } = this.#simulation;
    await this.#jumpTo(clock.now() + 60_000 - Math.min(0, activeFaults.databaseSkewMs));
    await this.#pass();
  }

  /** A run with restores loses the log before a pass, or gets back a database from before it. */
  #loseData(): void {
    const { plan, system, restores } = this.#simulation;
    // A view whose rows outlive their events waits for a person after a recovery.
    if (
      !plan.restorable ||
      system.services.some(({ parts }) => parts.some(({ folds }) => folds?.expiresWith === 'never'))
    )
      return;
    // The keys of the run's requests have been pruned, so those must not be retried.
    restores.keyedCommits.length = 0;
    const services = chance(this.#random, 0.3)
      ? [...system.targets.stores]
      : [oneOf(this.#random, system.targets.stores)];
    const loss = chance(this.#random, 0.25)
      ? ({ kind: 'log-lost' } as const)
      : ({ kind: 'database-restored', ms: RESTORED_AFTER_MS, services, restart: true } as const);
    injectDisaster({ ...loss, at: 0, recoverAfterMs: 500 }, this.#context);
  }

  async #stallListener(): Promise<void> {
    const { system, durable, clock } = this.#simulation;
    await this.#jumpTo(clock.now() + timesOf(system.retention).periodMs);
    await memoryLog({ clock, durable: durable.log }).seek(
      LISTENER,
      topicOf(oneOf(this.#random, system.targets.stores)),
      'beginning',
    );
    await this.#pass();
  }

  async #repeat(): Promise<void> {
    const { durable, clock, wakeups, system, sentCommands } = this.#simulation;
    const { clients } = this.#context;
    const some = <Item>(all: Item[]) =>
      all.length > 0 ? Array.from({ length: REPEATS }, () => oneOf(this.#random, all)) : [];
    await memoryTasks({ clock, random: this.#random, durable: durable.tasks }).publish(some(sentCommands));
    for (const queue of system.targets.queues) wakeups.wake(queueChannel(queue));
    for (const start of some(clients.gateway.starts))
      clients.start(() => clients.gateway.send({ ...start, key: this.#random.id() }));
    await this.#settle();
  }

  async #rebuild(): Promise<void> {
    const operators = new Operators(this.#context.clients);
    for (const { name, parts } of this.#simulation.system.services)
      for (const view of parts.filter(isView)) operators.rebuild(`/views/${name}.${view.name}`, 'from-scratch');
    await this.#settle();
  }

  async #pass(killedAt?: number): Promise<void> {
    this.#context.clients.start(() => runExpiryJob(this.#simulation, (this.#passes += 1), killedAt));
    await this.#settle();
  }

  async #jumpTo(time: number): Promise<void> {
    const { clock, scheduler, trace } = this.#simulation;
    const ms = Math.max(0, time - clock.now());
    trace.tell(() => ({ kind: 'skip', ms }));
    scheduler.skip(ms * 1_000);
    await runUntil(this.#simulation, timeLimit(this.#simulation, 1));
  }

  async #settle(): Promise<void> {
    const simulation = this.#simulation;
    const listWork = () => [...pendingWork(simulation)].filter((each) => !each.startsWith(LISTENER));
    const isAtRest = () => !this.#context.clients.busy && simulation.restores.open === 0 && listWork().length === 0;
    if (!(await runUntil(simulation, isAtRest, timeLimit(simulation, SETTLED_WITHIN_MS))))
      simulation.breaches.push({ invariant: 'comes-to-rest', subject: 'expiry', detail: listWork().join('; ') });
  }
}
