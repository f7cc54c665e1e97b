import { redirect } from '../continuity/redirect.ts';
import type { Continuity, DatabaseIdentity } from '../continuity/port.ts';
import type { Outbox } from '../outbox.ts';
import { storeErrors, type EventStore } from '../port.ts';

/** The identity of a database in memory. A test or the simulation says when it is restarted or replaced. */
export class MemoryIdentity {
  #replacements = 0;
  #restarts = 0;

  get current(): DatabaseIdentity {
    const identity = `database ${this.#replacements}`;
    return { identity, run: `${identity}, run ${this.#restarts}`, isBlank: false };
  }

  restart(): void {
    this.#restarts += 1;
  }

  replace(): void {
    this.#replacements += 1;
  }
}

export function memoryContinuity(store: EventStore & Outbox, identity: MemoryIdentity): Continuity {
  return {
    identify: async () => identity.current,
    bind: (run) =>
      redirect(store, (call) =>
        identity.current.run === run ? call(store) : Promise.reject(storeErrors.error('store-unchecked')),
      ),
  };
}
