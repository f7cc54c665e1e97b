import type { Breach } from '../checks/breach.ts';
import { nameOfReplica } from '../faults/describe-fault.ts';
import type { ReplicaId } from '../plan/faults.ts';
import type { ReleasePlan, Version } from '../plan/plan.ts';
import { runUntil } from '../runtime/drain.ts';
import type { Replica } from '../runtime/replica.ts';
import type { Simulation } from '../runtime/simulation.ts';
import type { Supervisor } from '../runtime/supervisor.ts';
import { nameOfVersion, ROLLS_OUT } from './refused-start.ts';

const DOWN_MS = 50;
const POLL_MS = 20;
/** This is enough to stop a process, and to wait until its leases have ended. */
const STARTS_WITHIN_MS = 30_000;

/** Replaces one replica after another, each once the one before is up, as a rolling update does. */
export class RollOut {
  /** What the roll-out waits for, and since when; undefined once it has ended. */
  #awaited: { subject: string; since: number } | undefined;
  readonly #simulation: Simulation;
  readonly #supervisor: Supervisor;

  /** Begins the roll-out. */
  constructor(simulation: Simulation, supervisor: Supervisor, plan: ReleasePlan) {
    this.#simulation = simulation;
    this.#supervisor = supervisor;
    this.#awaited = { subject: '', since: simulation.clock.now() };
    void this.#run(plan);
  }

  /**
   * Lets time pass until the roll-out has ended.
   * @returns the breach if a replica does not start, with the refusal if its declaration was refused
   */
  async end(): Promise<Breach | undefined> {
    const simulation = this.#simulation;
    const calmAt = simulation.clock.now();
    const isStuck = () =>
      simulation.clock.now() - Math.max(calmAt, this.#awaited?.since ?? Infinity) > STARTS_WITHIN_MS;
    const findRefusal = () => simulation.breaches.find(({ invariant }) => invariant === ROLLS_OUT);
    await runUntil(simulation, () => !this.#awaited || findRefusal() !== undefined, isStuck);
    const stuck = this.#awaited && {
      invariant: ROLLS_OUT,
      subject: this.#awaited.subject,
      detail: 'it does not start',
    };
    return findRefusal() ?? stuck;
  }

  async #run({ upgrades, rollback }: ReleasePlan): Promise<void> {
    const { clock } = this.#simulation;
    const done = upgrades.slice(0, rollback?.upgrades);
    for (const { replica, afterMs } of done) await clock.sleep(afterMs).then(() => this.#replace(replica, 'new'));
    if (rollback) {
      await clock.sleep(rollback.afterMs);
      for (const { replica } of done.toReversed()) await this.#replace(replica, 'old');
    }
    this.#awaited = undefined;
  }

  async #replace({ service, index }: ReplicaId, version: Version): Promise<void> {
    const simulation = this.#simulation;
    // Shrinking may have left out a second replica.
    const replica = simulation.replicasOf(service)[index];
    if (!replica) return;
    replica.version = version;
    const name = nameOfReplica(replica.id);
    simulation.trace.tell(() => ({ kind: 'release', service, text: `${name} ${this.#describe(replica)}` }));
    this.#awaited = { subject: nameOfVersion(replica.id, version), since: simulation.clock.now() };
    if (replica.running) this.#supervisor.restart(replica, DOWN_MS);
    else this.#supervisor.start(replica);
    const isDone = ({ running } = replica) =>
      simulation.isDeployed(replica) ? running?.handler && running.process.version === version : !running;
    while (!isDone()) await simulation.clock.sleep(POLL_MS);
  }

  #describe(replica: Replica): string {
    if (!this.#simulation.isDeployed(replica)) return 'is removed';
    return replica.version === 'new' ? 'gets the new version' : 'is rolled back';
  }
}
