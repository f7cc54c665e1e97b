import { joinChanges } from './changes.ts';
import type { Committer, Decide, Handling } from './committer.ts';

/** The messages that have queued behind a first one for the same saga, and whether one commit has handled them all. */
interface Batch {
  others: Handling[];
  handled: Promise<boolean>;
}

/**
 * Saves commits: the messages that are queued for the same saga share one. If that commit fails, each message is handled
 * separately, so that one bad message does not fail the others.
 */
export class Batching {
  readonly #committer: Committer;
  readonly #waiting = new Map<string, Batch>();

  constructor(committer: Committer) {
    this.#committer = committer;
  }

  async handle(id: string, handling: Handling): Promise<void> {
    const waiting = this.#waiting.get(id);
    waiting?.others.push(handling);
    if (!(await (waiting ?? this.#open(id, handling)).handled)) await this.#committer.handle(id, handling);
  }

  #open(id: string, first: Handling): Batch {
    const others: Handling[] = [];
    const handled = this.#committer.queue.run([id], () => {
      this.#waiting.delete(id);
      if (others.length === 0) return this.#committer.commit(id, first).then(() => true);
      const decide = [first, ...others].map((each) => this.#committer.deciderOf(id, each)).reduce(inOneCommit);
      return this.#committer.commit(id, first, decide).then(
        () => true,
        () => false,
      );
    });
    this.#waiting.set(id, { others, handled });
    return { others, handled };
  }
}

/** Decides the next input on the state that the first one leaves. */
function inOneCommit(decideFirst: Decide, decideNext: Decide): Decide {
  return async (before, fresh) => {
    const first = await decideFirst(before, fresh);
    const next = await decideNext(first.change.after, fresh);
    if (first.inbox || next.inbox) throw new Error('a message with an inbox row needs a commit of its own');
    return { change: joinChanges(first.change, next.change) };
  };
}
