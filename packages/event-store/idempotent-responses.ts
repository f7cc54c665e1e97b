import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { IdempotencyKey, RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { answersRequest, type RecoveredWrite } from './key-digest.ts';
import { storeErrors, type EventStore, type StoredResponse, type Version } from './port.ts';

/** What a request wrote to its first stream, as it was recovered from the log. */
export interface RecoveredRequest {
  stream: string;
  /** The stream's version after these events. */
  version: Version;
  events: [Envelope, ...Envelope[]];
}

/**
 * Rebuilds a request's original response from its events, after a database restore has lost the stored response. It
 * returns undefined if the events do not suffice.
 */
export type RemakeResponse = (
  written: RecoveredRequest,
) => RouteResponse | undefined | Promise<RouteResponse | undefined>;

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
   * @param remake without it, a retry whose response was lost gets the problem `request-already-done`.
   */
  respondOnce(
    key: IdempotencyKey,
    now: number,
    work: (keep: (response: RouteResponse) => StoredResponse) => Promise<RouteResponse>,
    remake?: RemakeResponse,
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
        const first = await this.#findResponse(key, remake);
        if (first) return first;
        throw error;
      }
    });
  }

  /** Throws if the key has a response. Within `work`, that makes `respondOnce` return this response. */
  async checkUnused({ scope, key }: IdempotencyKey): Promise<void> {
    if (await this.#store.findResponse(scope, key)) throw storeErrors.error('key-used');
  }

  async #findResponse(
    { scope, key, fingerprint }: IdempotencyKey,
    remake: RemakeResponse | undefined,
  ): Promise<RouteResponse | undefined> {
    const answer = await this.#store.findResponse(scope, key);
    if (!answer) return undefined;
    if (!answersRequest(answer, fingerprint))
      throw new Problem('idempotency-key-reused', 'This Idempotency-Key belongs to another request.');
    const { status, headers, body } = answer.salt === undefined ? answer : await this.#remake(answer, remake);
    return { status, headers: { ...headers, 'idempotent-replay': 'true' }, body };
  }

  /** @throws Problem `request-already-done` */
  async #remake({ body, at }: StoredResponse, remake: RemakeResponse | undefined): Promise<RouteResponse> {
    const { stream, version } = body as RecoveredWrite;
    const [loaded] = remake ? await this.#store.load([{ stream, after: version - 1 }]) : [];
    const events = ofOneRequest(loaded?.events ?? []);
    const response = events && (await remake?.({ stream, version: version + events.length - 1, events }));
    if (response) return response;
    throw new Problem(
      'request-already-done',
      `This request was done at ${new Date(at).toISOString()}, as event ${version} of ${stream}. A restore has lost its answer: read the resource for the result.`,
      { headers: { 'idempotent-replay': 'true' } },
    );
  }
}

/** Returns the first of these events, and the following ones that the same request wrote. */
function ofOneRequest([first, ...later]: Envelope[]): RecoveredRequest['events'] | undefined {
  if (!first) return undefined;
  const end = later.findIndex(({ causationid, keydigest }) => causationid !== first.causationid || keydigest);
  return [first, ...(end < 0 ? later : later.slice(0, end))];
}
