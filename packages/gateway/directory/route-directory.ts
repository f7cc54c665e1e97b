import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { Role } from '@tradewind/chassis/http/route.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import type { PublicRoute } from '@tradewind/core/http/public-route.ts';
import type { Upstream } from '@tradewind/core/programs/upstream.ts';

/** A route that the gateway has discovered at run time. */
export interface FoundRoute extends PublicRoute {
  /**
   * Set if the route belongs to a listener: a program that reads the event log but is no Tradewind service. A listener
   * checks no caller, so the gateway checks the role.
   */
  listener?: { origin: string; roles: Role[] };
  /** Set if the request is for an existing HTTP service. The gateway checks the role for that too. */
  upstream?: Upstream;
}

/** Returns the routes that a source currently knows. If it rejects, its previous routes stay. */
export type RouteSource = () => Promise<FoundRoute[]>;

/** The gateway's current routes. Some lead to listeners: outside programs that read the log and answer queries. */
export interface Directory {
  /** All current routes, including those of the manifest. */
  readonly routes: readonly FoundRoute[];
  /**
   * The HTTP client for listeners, addressed by origin. Its requests carry no credential that a listener could reuse to
   * call a service.
   */
  http: HttpClient;
}

const INTERVAL_MS = 2_000;

/**
 * Combines the manifest's routes with those that are discovered at run time. A discovered route cannot take over a
 * route or a service name of the manifest.
 */
export class RouteDirectory {
  readonly #own: readonly PublicRoute[];
  readonly #sources: { find: RouteSource; found: FoundRoute[]; failing: boolean }[];
  readonly #runtime: { clock: Clock; logger: Logger };
  #job: RunningJob | undefined;
  #routes: readonly FoundRoute[];
  #lastFound = '[]';

  constructor(own: readonly PublicRoute[], sources: RouteSource[], runtime: { clock: Clock; logger: Logger }) {
    this.#own = this.#routes = own;
    this.#sources = sources.map((find) => ({ find, found: [], failing: false }));
    this.#runtime = runtime;
  }

  /** The current routes. It is the same array until something changes. */
  get routes(): readonly FoundRoute[] {
    return this.#routes;
  }

  /** Resolves when each source was asked once, so that a new gateway knows what the old one knew. */
  async start(): Promise<void> {
    await this.#poll();
    const { clock, logger } = this.#runtime;
    this.#job = startJob(clock, {
      pausesFirst: true,
      everyMs: INTERVAL_MS,
      rests: false,
      run: () => this.#poll(),
      onError: (err) => logger.warn({ err }, 'the further routes cannot be updated'),
    });
  }

  close(): Promise<void> {
    this.#job?.cancel();
    return Promise.resolve();
  }

  async #poll(): Promise<void> {
    const { logger } = this.#runtime;
    for (const source of this.#sources) {
      try {
        source.found = await source.find();
        source.failing = false;
      } catch (error) {
        if (!source.failing) logger.warn({ err: error }, 'a source of routes failed: its last routes stay');
        source.failing = true;
      }
    }
    const found = this.#sources.flatMap((source) => source.found);
    if (JSON.stringify(found) === this.#lastFound) return;
    this.#lastFound = JSON.stringify(found);
    const { added, refused } = admitRoutes(this.#own, found);
    this.#routes = [...this.#own, ...added];
    logger.info({ services: [...new Set(added.map(({ service }) => service))] }, 'the further routes have changed');
    for (const { method, path, service } of refused)
      logger.warn({ method, path, service }, 'a route is not served, since another service answers there');
  }
}

/**
 * Splits discovered routes into added and refused. One is refused if it could match a request that another service
 * already gets. The pods of one service announce the same routes.
 */
function admitRoutes(own: readonly PublicRoute[], found: FoundRoute[]): { added: FoundRoute[]; refused: FoundRoute[] } {
  const added: FoundRoute[] = [];
  const refused: FoundRoute[] = [];
  for (const route of found) {
    const isRival = (other: PublicRoute) => other.service !== route.service && overlap(other, route);
    const isSame = ({ service, method, path }: PublicRoute) =>
      service === route.service && method === route.method && path === route.path;
    if (own.some(({ service }) => service === route.service) || [...own, ...added].some(isRival)) refused.push(route);
    else if (!added.some(isSame)) added.push(route);
  }
  return { added, refused };
}

/** Whether a request could match both routes. `{name}` matches one segment, and `{name+}` one or more. */
function overlap(one: PublicRoute, other: PublicRoute): boolean {
  const [ours, theirs] = [one.path.split('/'), other.path.split('/')];
  const shorter = ours.length <= theirs.length ? ours : theirs;
  const fitsInLength = ours.length === theirs.length || shorter.at(-1)?.endsWith('+}') === true;
  const mayEqual = (_: string, at: number) =>
    ours[at] === theirs[at] || [ours[at], theirs[at]].some((each) => each?.includes('{'));
  return one.method === other.method && fitsInLength && shorter.every(mayEqual);
}
