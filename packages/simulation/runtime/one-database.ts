import type { SharedCommits } from '@tradewind/core/commands/runtime/shared-commits/shared-commits.ts';
import { GATEWAY } from '../plan/targets.ts';
import type { SimulatedProcess } from './process.ts';
import type { Replica } from './replica.ts';

/**
 * Makes the replicas with one index behave as a process of `tradewind serve`: they claim each other's commands, share
 * commits, and end together.
 */
export class OneDatabase {
  readonly #replicas: Replica[];
  readonly #shared = new Map<Replica | undefined, SharedCommits>();

  constructor(replicas: Replica[]) {
    this.#replicas = replicas.filter(({ id }) => id.service !== GATEWAY);
  }

  /** Lists the replicas in the same process as this one, itself included. */
  togetherWith(machine: SimulatedProcess['machine']): Replica[] {
    const own = this.#replicas.find((replica) => replica === machine);
    return this.#replicas.filter(({ id }) => id.index === own?.id.index);
  }

  sharedCommitsOf(process: SimulatedProcess, create: () => SharedCommits): SharedCommits {
    const [first] = this.togetherWith(process.machine);
    const known = this.#shared.get(first);
    if (known) return known;
    const created = create();
    this.#shared.set(first, created);
    process.atEnd(() => this.#shared.delete(first));
    return created;
  }
}
