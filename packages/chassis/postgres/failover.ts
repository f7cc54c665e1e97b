import { setTimeout as sleep } from 'node:timers/promises';
import { askHost, type PostgresClient } from './client.ts';
import { parameterOf, splitHosts } from './hosts.ts';
import { findPrimary, type Primary } from './primary.ts';

/**
 * The interval at which database calls in flight are checked. A call is overdue once it has lasted a whole interval.
 */
const ROUND_MS = 1_000;
/** The primary is also looked up at this interval, since read-only clients get no error from a former primary. */
const LOOK_UP_EVERY_MS = 15_000;

/** A pool or listener whose connections must follow the primary after a failover. */
export interface Follower {
  url: string;
  /** Is called when another server has become the primary. */
  onChange(): void;
}

/** Counts the database calls in flight that began in one interval of `ROUND_MS`. */
interface Round {
  running: number;
}

/**
 * Keeps the connections of a process on the current primary. A former primary may keep its connections open, so a
 * separate connection asks which server is the primary: each second while a database call is overdue, and otherwise
 * every `LOOK_UP_EVERY_MS`. If the primary has changed, the connections to the former one are cut. Calls that end in
 * time cost no extra statement.
 */
export class Failover {
  /**
   * The `Failover` for each list of hosts. All pools of a process share it, since a pool that only reads would notice a
   * failover late.
   */
  static readonly #open = new Map<string, Failover>();

  readonly #key: string;
  readonly #isList: boolean;
  readonly #followers = new Set<Follower>();
  /** Each client, with the `startedAt` of its server once that is known to be a primary. */
  readonly #clients = new Map<PostgresClient, string | undefined>();
  readonly #timer = setInterval(() => void this.#lookUp(), LOOK_UP_EVERY_MS).unref();
  #primary: Primary | undefined;
  /** Index of the host that new connections go to without a search, until a connection fails. */
  #place: number | undefined;
  #search: Promise<number> | undefined;
  #round: Round = { running: 0 };
  #earlierRounds: Round[] = [];
  #watching = false;

  private constructor(key: string, isList: boolean) {
    this.#key = key;
    this.#isList = isList;
  }

  /**
   * Registers a follower with the instance for its hosts. Call `leave` at the end.
   * @returns undefined for a Unix socket, which leads to one server only
   */
  static join(follower: Follower): Failover | undefined {
    const [host, port] = ['host', 'port'].map((name) => parameterOf(follower.url, name));
    if (host?.startsWith('/')) return undefined;
    const hosts = splitHosts(follower.url).map((url) => URL.parse(url)?.host);
    const key = JSON.stringify([hosts, host, port]);
    const failover = Failover.#open.get(key) ?? new Failover(key, hosts.length > 1);
    Failover.#open.set(key, failover);
    failover.#followers.add(follower);
    return failover;
  }

  leave(follower: Follower): void {
    if (!this.#followers.delete(follower) || this.#followers.size > 0) return;
    clearInterval(this.#timer);
    Failover.#open.delete(this.#key);
  }

  /**
   * Returns the given URL with the primary as its only host.
   * @throws Error if no host is the primary
   */
  async locate(url: string): Promise<string> {
    return splitHosts(url)[this.#place ?? (await this.#find(url))] ?? url;
  }

  /** Makes the next connection search for the primary again. */
  doubt(): void {
    this.#place = undefined;
  }

  /** Registers a client that is about to connect. */
  add(client: PostgresClient): void {
    this.#clients.set(client, undefined);
    client.once('end', () => this.#clients.delete(client));
  }

  /**
   * Notes which server a new connection has reached.
   * @param primary undefined for a standby
   * @throws Error if that server is known to have been replaced
   */
  connected(client: PostgresClient, primary: Primary | undefined): void {
    if (!primary) return this.doubt();
    if (this.#clients.has(client)) this.#clients.set(client, primary.startedAt);
    this.#follow(primary);
  }

  /**
   * Counts a database call as in flight.
   * @returns a counter, whose `running` the caller must decrement when the call ends
   */
  begin(): Round {
    const round = this.#round;
    round.running += 1;
    if (!this.#watching) void this.#watch();
    return round;
  }

  async #watch(): Promise<void> {
    this.#watching = true;
    let overdue = false;
    do {
      await Promise.all([sleep(ROUND_MS, undefined, { ref: false }), overdue && this.#lookUp()]);
      overdue = this.#earlierRounds.some(({ running }) => running > 0);
      this.#earlierRounds = [...this.#earlierRounds, this.#round].filter(({ running }) => running > 0);
      this.#round = { running: 0 };
    } while (this.#earlierRounds.length > 0);
    this.#watching = false;
  }

  /** Looks up the current primary. It never fails: while no server is the primary, there is none to follow. */
  async #lookUp(): Promise<void> {
    const [follower] = this.#followers;
    if (follower && this.#clients.size > 0) await this.#find(follower.url).catch(() => undefined);
  }

  /**
   * Searches for the primary. Concurrent callers share one search.
   * @returns the primary's index in the list of hosts
   */
  #find(url: string): Promise<number> {
    const urls = splitHosts(url);
    this.#search ??= findPrimary(urls, askHost, this.#minTimeline())
      .then((found) => {
        this.#follow(found);
        return (this.#place = urls.indexOf(found.url));
      })
      .finally(() => (this.#search = undefined));
    return this.#search;
  }

  /**
   * Returns the lowest timeline that a primary may have; a lower one means a former primary. A URL with a single host
   * has no minimum: whichever server has that address counts as the primary.
   */
  #minTimeline(): number {
    return this.#isList ? (this.#primary?.timeline ?? 0) : 0;
  }

  #follow(primary: Primary): void {
    if (primary.timeline < this.#minTimeline()) throw new Error('the server was replaced by another primary');
    const former = this.#primary;
    this.#primary = primary;
    if (!former || former.startedAt === primary.startedAt) return;
    this.doubt();
    for (const follower of this.#followers) follower.onChange();
    const suspects = [...this.#clients.keys()];
    const cut = (startedAt: string | undefined) => {
      for (const client of suspects)
        if (this.#clients.has(client) && this.#clients.get(client) === startedAt)
          client.abort(new Error('another server has become the primary'));
    };
    cut(former.startedAt);
    // A client that is still connecting may reach either server, so it is cut if it has found no primary a moment
    // later.
    setTimeout(cut, ROUND_MS, undefined).unref();
  }
}
