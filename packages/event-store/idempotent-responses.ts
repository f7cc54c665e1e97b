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
   * Runs `work` and stores its response, or returns the stored response.
   * @param work must append its events together with `keep(response)`, so that both commit or neither, and have no
   * other effect: it runs again for a request that was answered before. If it throws, the key stays free.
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
        // Either the key is used, or this request conflicted with an equal one. Most requests are new, so the stored
        // response is looked up only now. If that lookup fails, its error is thrown, since the request may have been
        // answered before.
        const first = await this.#findResponse(key);
        if (first) return first;
        throw error;
      }
    });
  }

  async #findResponse({ scope, key, alias, fingerprint }: IdempotencyKey): Promise<RouteResponse | undefined> {
    // An earlier release may have stored one response under the alias and another under the key.
    const ofAlias = alias === undefined ? undefined : await this.#store.findResponse(scope, alias);
    const answer = ofAlias ?? (await this.#store.findResponse(scope, key));
    if (!answer) return undefined;
    if (answer.fingerprint !== fingerprint)
      throw new Problem('idempotency-key-reused', 'This Idempotency-Key belongs to another request.');
    return { status: answer.status, headers: { ...answer.headers, 'idempotent-replay': 'true' }, body: answer.body };
  }
}
