import { ListWatch, type KubernetesListObject, type Watch } from '@kubernetes/client-node';
// The client's watches deliver plain JSON, and its main module does not export the serializer that makes models of it.
import { ObjectSerializer } from '@kubernetes/client-node/dist/serializer.js';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { pauseAfter } from '@tradewind/resilience/backoff.ts';
import { ApiServerError } from './api-server-error.ts';
import type { ApiServer } from './api-server.ts';
import type { Kind } from './kinds.ts';
import type { KubernetesObject } from './objects.ts';

interface CollectionOptions<Resource> {
  api: ApiServer;
  kind: Kind;
  namespace: string;
  clock: Clock;
  random: Random;
  logger: Logger;
  /** Called after each change, with the object's current state, or its last state if it was deleted. */
  changed(name: string, object: Resource): void;
}

const PAGE = 500;
/** Server-side timeout of a watch. It ends the watch with a bookmark before the client's 30 s idle timeout. */
const WATCH_SECONDS = 25;
const SHORTEST_WATCH_MS = 1_000;
const PAUSE = { firstMs: 150, maxMs: 15_000, jitter: 2 / 3 };
const GONE = 410;
/**
 * HTTP status of a busy API server. Any other refusal may mean that the watch's resourceVersion has expired, or was
 * lost when a backup was restored.
 */
const BUSY = 429;

/**
 * A cache of all objects of one kind in a namespace, kept up to date by the client's informer. The informer stops at
 * any error except 410, so this class restarts it after a pause.
 */
export class WatchedCollection<Resource extends KubernetesObject> {
  readonly #options: CollectionOptions<Resource>;
  readonly #informer: ListWatch<Resource>;
  readonly #stopped = new AbortController();
  readonly #listed = Promise.withResolvers<void>();
  #failures = 0;

  constructor(options: CollectionOptions<Resource>) {
    this.#options = options;
    const watch: Pick<Watch, 'watch'> = { watch: (...request) => this.#watch(...request) };
    const path = options.kind.path(options.namespace);
    // By default the informer pauses even after a watch that ended normally, and misses changes for up to 30 s.
    const noPause = { delayFn: () => Promise.resolve() };
    this.#informer = new ListWatch(path, watch as Watch, () => this.#list(), false, undefined, undefined, noPause);
    // The informer calls back in the middle of applying a list. The microtask delays listeners until the cache is
    // whole.
    this.#informer.on('change', (object) => queueMicrotask(() => this.#tell(object)));
    this.#informer.on('error', (error) => void this.#restart(error));
  }

  get(name: string): Resource | undefined {
    return this.#informer.get(name, this.#options.namespace);
  }

  values(): Resource[] {
    return this.#informer.list() as Resource[];
  }

  /** Starts the informer, and resolves once the first complete list is in the cache. */
  start(): Promise<void> {
    void this.#informer.start();
    return this.#listed.promise;
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#listed.resolve();
    await this.#informer.stop();
  }

  #tell(object: Resource): void {
    const { changed, logger } = this.#options;
    try {
      if (!this.#stopped.signal.aborted) changed(object.metadata.name, object);
    } catch (error) {
      logger.error({ name: object.metadata.name, reason: errorMessage(error) }, 'a change was not handled');
    }
  }

  async #restart(error: unknown): Promise<void> {
    const { clock, random, logger, kind, namespace } = this.#options;
    const { signal } = this.#stopped;
    if (signal.aborted) return;
    logger.warn({ path: kind.path(namespace), reason: errorMessage(error) }, 'watch broke off');
    this.#failures += 1;
    await clock.sleep(pauseAfter(this.#failures, PAUSE, random), signal);
    if (!this.#stopped.signal.aborted) await this.#informer.start();
  }

  async #list(): Promise<KubernetesListObject<Resource>> {
    const { api, kind, namespace } = this.#options;
    const items: Resource[] = [];
    for (let next: string | undefined; ;) {
      const page = await kind.list(api, { namespace, limit: PAGE, ...(next && { _continue: next }) });
      items.push(...(page.items as Resource[]).map(withoutHistory));
      next = page.metadata?._continue;
      if (!next) return { ...page, items };
    }
  }

  async #watch(...[path, query, onEvent, done]: Parameters<Watch['watch']>): Promise<AbortController> {
    const { api, kind, clock } = this.#options;
    this.#listed.resolve();
    if (this.#stopped.signal.aborted) return new AbortController();
    const begun = clock.elapsed();
    let refusal: ApiServerError | undefined;
    const watching = await api.watch(
      path,
      { ...query, allowWatchBookmarks: true, timeoutSeconds: WATCH_SECONDS },
      (type, object: Resource & { code?: number; message?: string }) => {
        if (type === 'ERROR') {
          refusal = new ApiServerError(object.code ?? 500, object.message ?? 'the watch failed');
          return;
        }
        this.#failures = 0;
        onEvent(type, ObjectSerializer.deserialize(withoutHistory(object), kind.model));
      },
      (broken: unknown) => {
        const error = refusal ?? broken;
        // A 410 makes the informer list all objects again.
        if (error instanceof ApiServerError && error.status !== BUSY) onEvent('ERROR', { code: GONE });
        const wasShort = clock.elapsed() - begun < SHORTEST_WATCH_MS;
        if (!error && !wasShort) this.#failures = 0;
        done(error ?? (wasShort ? new Error('the server ended the watch at once') : null));
      },
    );
    if (this.#stopped.signal.aborted) watching.abort();
    return watching;
  }
}

/** Drops managed fields and the last-applied annotation to save memory. They are most of an object, and unused here. */
function withoutHistory<Resource extends KubernetesObject>(object: Resource): Resource {
  delete object.metadata.managedFields;
  delete object.metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration'];
  return object;
}
