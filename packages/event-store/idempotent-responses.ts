import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { IdempotencyKey, RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { EventStore, StoredResponse } from './port.ts';

/**
 * Gives each idempotency key one response. An equal request at the same time waits for the first and gets its response;
 * a later one gets it from the store. A different request under the same key is refused.
 */
export class IdempotentResponses {
  readonly #store: EventStore;
  readonly #queue = new KeyedQueue();

  constructor(store: EventStore) {
    this.#store = store;
  }

  /**
   * @param work must append its events together with `keep(response)`, so that both commit or neither, and have no other
   *   effect: it runs again for a request that was answered before. If it throws, the key stays free.
   */
  respondOnce(
    key: IdempotencyKey,
    now: number,
    work: (keep: (response: RouteResponse) => StoredResponse) => Promise<RouteResponse>,
  ): Promise<RouteResponse> {
    const keep = (response: RouteResponse): StoredResponse => ({
      ...key,
      status: response.status,
      headers: response.headers ?? {},
      body: response.body ?? null,
      at: now,
    });
    return this.#queue.run([`${key.scope} ${key.key}`], async () => {
      try {
        return await work(keep);
      } catch (error) {
        // The key is used, or this request met what an equal one had done. Most requests are new: only now is it worth a look.
        // If that fails, the request may have been answered before: whatever was wrong with it now is no answer.
        const first = await this.#findResponse(key);
        if (first) return first;
        throw error;
      }
    });
  }

  async #findResponse({ scope, key, alias, fingerprint }: IdempotencyKey): Promise<RouteResponse | undefined> {
    // An earlier release may have given alias and key a response each.
    const ofAlias = alias === undefined ? undefined : await this.#store.findResponse(scope, alias);
    const answer = ofAlias ?? (await this.#store.findResponse(scope, key));
    if (!answer) return undefined;
    if (answer.fingerprint !== fingerprint)
      throw new Problem('idempotency-key-reused', 'This Idempotency-Key belongs to another request.');
    return { status: answer.status, headers: { ...answer.headers, 'idempotent-replay': 'true' }, body: answer.body };
  }
}
