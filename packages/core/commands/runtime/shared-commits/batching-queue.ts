import { AsyncResource } from 'node:async_hooks';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';

/** The two ways to handle an item. */
export interface Ways<Item> {
  alone(): Promise<unknown>;
  /** Handles some of the first items. @returns how many */
  together(items: Item[]): Promise<number>;
}

interface Member<Item> extends Ways<Item>, PromiseWithResolvers<unknown> {
  item: Item;
}

/** Lets the work on each key take turns. Items that wait next to each other share one turn, and overtake nothing. */
export class BatchingQueue<Item> extends KeyedQueue {
  /** For each key, the batch at the end of its line, if that has not begun. */
  readonly #open = new Map<string, Member<Item>[]>();

  override run<T>(keys: string[], work: () => Promise<T>): Promise<T> {
    for (const key of keys) this.#open.delete(key);
    return super.run(keys, work);
  }

  override acquire(key: string): ReturnType<KeyedQueue['acquire']> {
    this.#open.delete(key);
    return super.acquire(key);
  }

  runBatched(key: string, item: Item, { alone, together }: Ways<Item>): Promise<unknown> {
    const open = this.#open.get(key);
    // An item that is handled alone in another's turn keeps its own principal.
    const member = { item, together, alone: open ? AsyncResource.bind(alone) : alone, ...Promise.withResolvers() };
    if (open) {
      open.push(member);
      return member.promise;
    }
    const members = [member];
    void this.run([key], () => this.#handle(key, members));
    this.#open.set(key, members);
    return member.promise;
  }

  async #handle(key: string, members: Member<Item>[]): Promise<void> {
    if (this.#open.get(key) === members) this.#open.delete(key);
    let mayShare = true;
    for (let [first] = members; first; [first] = members) {
      // After a failed commit each item is handled alone, so that only the one at fault fails.
      const fail = () => {
        mayShare = false;
        return 0;
      };
      const handled =
        mayShare && members.length > 1 ? await first.together(members.map(({ item }) => item)).catch(fail) : 0;
      if (handled === 0) await first.alone().catch(first.reject);
      for (const { resolve } of members.splice(0, handled || 1)) resolve(undefined);
    }
  }
}
