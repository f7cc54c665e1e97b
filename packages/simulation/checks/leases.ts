import { LEASE_MS } from '@tradewind/core/commands/runtime/backlog/lease.ts';
import type { BacklogStep, BacklogView } from '@tradewind/event-store/backlog.ts';

/** Follows the lease of one process on one worker's backlog, in true time. */
export class LeaseRecord {
  /** The name under which the process holds rows. */
  holder: string | undefined;
  readonly #clock: { now(): number };
  #renewedAt: number | undefined;
  /** How often the lease had lapsed by its last renewal. */
  #lapsesBefore = 0;
  /** How often the lease had lapsed when the process took each command, by the command's id. */
  readonly #taken = new Map<string, number>();

  constructor(clock: { now(): number }) {
    this.#clock = clock;
  }

  /** Notes a step that has renewed the lease. The lease counts from `askedAt`, however late the answer has come. */
  noteStep({ holder, add = [] }: BacklogStep, { claimed }: BacklogView, askedAt: number): void {
    this.holder = holder?.id;
    this.#lapsesBefore = this.#lapses;
    this.#renewedAt = askedAt;
    for (const { id } of [...claimed, ...add.filter(({ isHeld }) => isHeld)]) this.#taken.set(id, this.#lapsesBefore);
  }

  /** Returns a function that says whether the lease has lapsed since the process took a command, which is now at the latest. */
  watchFor(commandId: string): () => boolean {
    const then = this.#taken.get(commandId) ?? this.#lapsesBefore;
    return () => this.#lapses > then;
  }

  get #lapses(): number {
    const now = this.#clock.now();
    return this.#lapsesBefore + Number(now - (this.#renewedAt ?? now) >= LEASE_MS);
  }
}
