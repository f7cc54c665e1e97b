import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { GATEWAY } from '../plan/targets.ts';
import { toRefusedStart } from '../releases/refused-start.ts';
import { startProcess } from './start-process.ts';
import { SimulatedProcess } from './process.ts';
import type { RunningService, Replica } from './replica.ts';
import type { Simulation } from './simulation.ts';

/** A process that fails to start, or asks to be replaced, is started again after this time. */
const RESTART_DELAY_MS = 700;
/** A process that was told to stop is killed after this time. */
const STOP_TIMEOUT_MS = 15_000;
const STOP_POLL_MS = 20;

/** Starts the services' processes, and restarts them when they have ended, as Kubernetes does. */
export class Supervisor {
  readonly #simulation: Simulation;
  /** The replicas that were stopped on purpose, and that are not restarted. */
  #stopped: Replica[] = [];

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Starts the process that a replica is in. One that runs without it, as after its absence, is restarted for that. */
  start(replica: Replica): void {
    const simulation = this.#simulation;
    const meant = simulation
      .togetherWith(replica)
      .filter((each) => !this.#stopped.includes(each) && simulation.isDeployed(each));
    if (replica.running || !meant.includes(replica)) return;
    if (this.#runningWith(replica).length > 0) return this.restart(replica, 0);
    const members = new Map<string, RunningService>();
    for (const each of meant) {
      each.running = { process: new SimulatedProcess(each, (each.runs += 1), simulation) };
      members.set(each.id.service, each.running);
      simulation.trace.note(each.running.process, 'starts');
    }
    const [first] = [...members.values()] as [RunningService];
    const replace = () => this.restart(replica, RESTART_DELAY_MS);
    const started = first.process.clock.sleep(0).then(() => startProcess(simulation, members, replace));
    first.stop = () => started.then(({ stop }) => stop());
    started.then(
      ({ handlers }) => {
        for (const [name, running] of first.process.dead || !first.stop ? [] : members) {
          running.handler = handlers.get(name);
          simulation.trace.note(running.process, 'has started');
        }
      },
      (error: unknown) => this.#noteFailedStart(replica, first.process, error),
    );
  }

  /** Ends the process that a replica is in. With `silent`, its servers notice only when the heartbeats stop. */
  crash(replica: Replica, { silent, downMs }: { silent: boolean; downMs: number }): void {
    const { trace, scheduler, sessions } = this.#simulation;
    if (!replica.running) return;
    for (const each of this.#simulation.togetherWith(replica)) {
      const { running } = each;
      scheduler.after(downMs * 1_000, () => this.start(each));
      if (!running) continue;
      if (!silent) running.tasks?.crash();
      running.process.end();
      sessions.close(running.process, { silent });
      each.running = undefined;
      trace.note(running.process, 'has ended');
    }
  }

  /** Stops the process that a replica is in gracefully, then starts a new one. */
  restart(replica: Replica, downMs: number): void {
    const members = this.#runningWith(replica);
    const first = members.find(({ running }) => running?.stop);
    const { process, stop } = first?.running ?? {};
    if (!first?.running || !process || !stop) return;
    delete first.running.stop;
    for (const { running } of members) delete running?.handler;
    this.#simulation.trace.note(process, 'is told to stop');
    const end = () => process.dead || this.crash(first, { silent: false, downMs });
    this.#simulation.scheduler.after(STOP_TIMEOUT_MS * 1_000, end);
    const stopping = process.clock.sleep(0).then(stop);
    void stopping
      .catch(() => undefined)
      .then(() => {
        for (const { running } of process.dead ? [] : members) if (running) running.process.hasStopped = true;
        end();
      });
  }

  /** Stops the processes of one service, or all but the gateway's, and resolves once they have ended. */
  async stopServices(only?: string): Promise<void> {
    const { replicas, clock } = this.#simulation;
    this.#stopped = replicas.filter(({ id }) => (only === undefined ? id.service !== GATEWAY : id.service === only));
    for (const replica of this.#stopped)
      if (replica.running?.handler) this.restart(replica, 0);
      else this.crash(replica, { silent: false, downMs: 0 });
    while (this.#stopped.some(({ running }) => running)) await clock.sleep(STOP_POLL_MS);
  }

  startServices(): void {
    for (const replica of this.#stopped.splice(0)) this.start(replica);
  }

  #runningWith(replica: Replica): Replica[] {
    return this.#simulation.togetherWith(replica).filter(({ running }) => running);
  }

  #noteFailedStart(replica: Replica, process: SimulatedProcess, error: unknown): void {
    const { trace, breaches } = this.#simulation;
    if (process.dead) return;
    const refused = process.version && toRefusedStart(replica.id, process.version, error);
    if (refused && !breaches.some(({ invariant }) => invariant === refused.invariant)) breaches.push(refused);
    trace.note(process, 'cannot start', () => errorMessage(error));
    if (!asRecord(error).canRetry)
      trace.tell(() => ({ kind: 'error', who: replica.id.service, version: process.version, error }));
    this.crash(replica, { silent: false, downMs: RESTART_DELAY_MS });
  }
}
