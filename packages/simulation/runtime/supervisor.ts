import { withHealth } from '@tradewind/chassis/http/health.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { GATEWAY } from '../plan/targets.ts';
import { composeProcess } from './compose-process.ts';
import { SimulatedProcess } from './process.ts';
import type { RunningService, Replica } from './replica.ts';
import type { Simulation } from './simulation.ts';

/** A process that fails to start is started again after this time. */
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

  start(replica: Replica): void {
    if (replica.running || this.#stopped.includes(replica) || !this.#simulation.isDeployed(replica)) return;
    const { trace } = this.#simulation;
    const process = new SimulatedProcess(replica, (replica.runs += 1), this.#simulation);
    const { service, handler, connection } = composeProcess(this.#simulation, process, replica.id.service);
    const running: RunningService = { process, service, tasks: connection };
    replica.running = running;
    trace.note(process, 'starts');
    process.later(
      0,
      () =>
        void service.start().then(
          () => {
            if (process.dead) return;
            running.handler = withHealth(handler, service);
            trace.note(process, 'has started');
          },
          (error: unknown) => {
            trace.note(process, 'cannot start', () => errorMessage(error));
            if (!asRecord(error).canRetry)
              trace.tell(() => ({ kind: 'error', who: replica.id.service, version: process.version, error }));
            this.crash(replica, { silent: false, downMs: RESTART_DELAY_MS });
          },
        ),
    );
  }

  /** Ends the replica's process. With `silent`, its broker notices only when the heartbeats stop. */
  crash(replica: Replica, { silent, downMs }: { silent: boolean; downMs: number }): void {
    const { running } = replica;
    if (!running) return;
    if (!silent) running.tasks.crash();
    this.#end(replica, running, { silent, downMs });
  }

  /** Stops a replica's process gracefully, then starts a new one. */
  restart(replica: Replica, downMs: number): void {
    const { running } = replica;
    if (!running) return;
    const { process, service } = running;
    delete running.handler;
    this.#simulation.trace.note(process, 'is told to stop');
    const kill = this.#simulation.scheduler.after(STOP_TIMEOUT_MS * 1_000, () =>
      this.crash(replica, { silent: false, downMs }),
    );
    process.later(
      0,
      () =>
        void service
          .stop()
          .catch(() => undefined)
          .then(() => {
            kill();
            if (replica.running !== running) return;
            running.tasks.crash();
            process.hasStopped = true;
            this.#end(replica, running, { silent: false, downMs });
          }),
    );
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

  #end(replica: Replica, { process }: RunningService, how: { silent: boolean; downMs: number }): void {
    process.end();
    replica.running = undefined;
    this.#simulation.trace.note(process, 'has ended');
    this.#simulation.scheduler.after(how.downMs * 1_000, () => this.start(replica));
    for (const other of this.#simulation.oneDatabase?.togetherWith(replica) ?? []) this.crash(other, how);
  }
}
