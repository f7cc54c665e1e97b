import { unlessThrown } from '@tradewind/chassis/unless-thrown.ts';
import { isDeepStrictEqual } from 'node:util';
import type { Uncommitted } from '../workers/transactional.ts';
import { tableErrors } from './errors.ts';

/** The simulated adapter of a service's tables: one value for each tenant, which only a commit replaces. */
export class StandIns<StandIn> {
  readonly #committed: Map<string | undefined, StandIn>;
  readonly #create: () => StandIn;

  constructor(committed: Map<string | undefined, StandIn>, create: () => StandIn) {
    this.#committed = committed;
    this.#create = create;
  }

  /** Returns a copy of what is committed. */
  standIn(tenant?: string): StandIn {
    return structuredClone(this.#committed.get(tenant) ?? this.#create());
  }

  /**
   * Lets a step change a copy. If another step commits first, the change is made again at the commit, and must give the
   * same answer. So steps take effect as if they had run one after another.
   */
  async begin<Result>(tenant: string | undefined, change: (standIn: StandIn) => Result): Promise<Uncommitted<Result>> {
    const attempt = () => {
      const [base, draft] = [this.#committed.get(tenant), this.standIn(tenant)];
      return { base, draft, result: change(draft) };
    };
    const first = attempt();
    if (first.result instanceof Promise)
      throw new TypeError('simulate of a worker or of a write must not return a promise');
    let isOpen = true;
    const commit = () => {
      const last = this.#committed.get(tenant) === first.base ? first : unlessThrown(attempt);
      if (!isOpen || !last || !isDeepStrictEqual(last.result, first.result))
        throw tableErrors.error('tables-unavailable', 'the transaction was rolled back');
      isOpen = false;
      this.#committed.set(tenant, last.draft);
    };
    return { result: first.result, transaction: { commit, end: async () => void (isOpen = false) } };
  }
}
