import { AsyncResource } from 'node:async_hooks';
import type { ClaimedDelivery, ConsumedQueue } from './consumed-queue.ts';
import type { Queryable } from './database.ts';
import { isOneOfMessages } from './message-lookup.ts';
import type { ConsumerSession } from './session.ts';

/** Makes claimed messages ready, each in its place in its queue. */
const RELEASE = {
  name: 'tasks-release',
  text: `update tasks.messages m set session = null where m.session = $1 and ${isOneOfMessages('$2', '$3')}`,
};

/** The session in whose name a commit may claim messages. It is replaced whenever the session recovers. */
export interface Claimant {
  readonly session: number;
  readonly epoch: number;
}

/** Keeps the claims of this process from their commit until a consumer starts them, or they go back to their queues. */
export class HeldClaims {
  readonly #queues: ReadonlyMap<string, ConsumedQueue>;
  readonly #onRelease: () => void;
  /** A handler must not run in the asynchronous context of the sender, which has its trace and its principal. */
  readonly #context = new AsyncResource('HeldClaims');
  #claimant: Claimant | undefined;
  #released: ClaimedDelivery[] = [];

  /** @param onRelease is called when there is something for `writeReleases` */
  constructor(queues: ReadonlyMap<string, ConsumedQueue>, onRelease: () => void) {
    this.#queues = queues;
    this.#onRelease = onRelease;
  }

  get claimant(): Claimant | undefined {
    return this.#claimant;
  }

  /** Starts the deliveries that a commit has claimed. If the session has recovered since, they are back in their queues. */
  receive(claims: ClaimedDelivery[], claimant: Claimant): void {
    if (claimant !== this.#claimant) return;
    for (const claimed of claims) {
      const consumed = this.#queues.get(claimed.delivery.queue);
      if (consumed) this.#context.runInAsyncScope(() => consumed.offer(claimed));
      else this.#released.push(claimed);
    }
    if (this.isReleasing()) this.#onRelease();
  }

  /** Gives back the claims that wait for a slot of a queue. */
  release(consumed: ConsumedQueue | undefined): void {
    this.#released = this.#released.concat(consumed?.withdrawClaims() ?? []);
    if (this.isReleasing()) this.#onRelease();
  }

  /** Whether claims are on their way back: to this queue, or to any. */
  isReleasing(queue?: string): boolean {
    return this.#released.some(({ delivery }) => queue === undefined || delivery.queue === queue);
  }

  /**
   * If this fails, the session's recovery gives the claims back.
   * @returns the queues that have ready messages now
   */
  async writeReleases(database: Queryable, session: ConsumerSession): Promise<Set<string>> {
    const claims = this.#released.splice(0);
    await database.rows(RELEASE, [session.id, claims.map(({ queue }) => queue.id), claims.map(({ id }) => id)]);
    return new Set(claims.map(({ delivery }) => delivery.queue));
  }

  /** Lets commits claim for a session. The claims of an earlier session are back in their queues. */
  claimFor({ id, epoch }: ConsumerSession): void {
    if (this.#claimant?.session === id) return;
    this.#claimant = { session: id, epoch };
    for (const consumed of this.#queues.values())
      for (const claimed of consumed.inFlight())
        if (claimed.inCommit && claimed.session !== id) consumed.withdraw(claimed);
  }

  /** Gives up the claims that no consumer has, including those of commits that are under way. A recovery requeues them. */
  abandon(): void {
    this.#claimant = undefined;
    this.#released = [];
  }
}
