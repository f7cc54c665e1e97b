import { Cache, CacheBudget } from '@tradewind/chassis/bytes/cache.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { fold, type Decider } from '@tradewind/messages/decider.ts';
import type { Envelope, NewEvent } from '@tradewind/messages/envelope.ts';
import { CacheTrust } from './cache-trust.ts';
import type { AppendEffects, EventStore, LoadedStream, Snapshot, StreamRead, Version } from './port.ts';
import { retryOnConflict } from './retry-on-conflict.ts';
import { pagesFrom, versionReached } from './stream-pages.ts';

/** The memory for cached states. The aggregates and sagas of a process share it. */
export const STATE_CACHE_BYTES = 32_000_000;
const SNAPSHOT_EVERY = 200;

/** An aggregate's state with the stream version that it was folded from, which the next append expects. */
export interface VersionedState<State> {
  stream: string;
  version: Version;
  state: State;
  /**
   * The value of `EventStore.epoch` when the state was loaded; absent for 0. A state from an earlier epoch is not
   * cached.
   */
  epoch?: number;
  /** Set if retention has deleted the stream. The state is the initial one then. */
  hasExpired?: true;
}

interface AggregatesOptions<State, Event> {
  store: EventStore;
  clock: Clock;
  random: Random;
  decider: Pick<Decider<never, Event, State>, 'evolve' | 'initial'>;
  decode(envelope: Envelope): Event;
  /** The name of the state's shape. Change it whenever the shape changes, so that old snapshots are ignored. */
  snapshotSchema: string;
  /** The number of events between two snapshots. Default 200. */
  snapshotEvery?: number;
  /** Turns a state into a snapshot's JSON and back, if it is no JSON itself. A state that gives undefined gets none. */
  snapshotCodec?: { write(state: State): unknown; read(json: unknown): State };
  /** Whether a state may be cached. Default: every state. */
  isCacheable?(state: State): boolean;
  /** The most states that are cached in memory. Default 10,000. */
  cacheSize?: number;
  /** The memory that the cache shares with others. Default: 32 MB of its own. */
  cacheBudget?: CacheBudget | undefined;
}

interface CommandHandler<State, Event> {
  /** Returns the events that the command produces, or throws a `Refusal` if the state does not allow it. */
  decide(state: State, version: Version): Event[];
  encode(events: Event[]): NewEvent[];
  /** Returns the effects to commit with the events, even if there are none. */
  effects?: ((after: VersionedState<State>, events: Event[]) => AppendEffects) | undefined;
  /** Whether to load the state from the store instead of the cache, for callers that act on a refusal. */
  fresh?: boolean | undefined;
  /**
   * Set if this command is nearly always the first of its stream. The command is then decided without loading the
   * stream, and the append's version check catches the exceptions.
   */
  begins?: boolean | undefined;
}

/** The state after a command, and the events that led to it. */
export interface CommandResult<State, Event> {
  after: VersionedState<State>;
  events: Event[];
}

/**
 * Loads, caches and updates the states of one kind of aggregate. The cache may be stale. That is safe as long as each
 * decision is appended at the version it was made on, even if only as a check (`events: []`).
 */
export class Aggregates<State, Event> {
  readonly #options: AggregatesOptions<State, Event>;
  readonly #states: Cache<VersionedState<State>>;
  /** The store's epoch that the cached states are of. */
  #epoch = 0;
  /** The loads of streams that are not cached, while they last. */
  readonly #loading = new Map<string, Promise<unknown>>();
  readonly #trust = new CacheTrust();

  constructor(options: AggregatesOptions<State, Event>) {
    this.#options = options;
    this.#states = new Cache(options.cacheBudget ?? new CacheBudget(STATE_CACHE_BYTES), options.cacheSize ?? 10_000);
  }

  /**
   * Handles a command: loads the state, decides, appends the events at the version they were decided on, and caches
   * the new state. Where another writer was faster, it loads and decides again.
   * @returns no events where the message in the inbox has been handled before.
   * @throws Refusal, and as `EventStore.append`
   */
  async handle(stream: string, command: CommandHandler<State, Event>): Promise<CommandResult<State, Event>> {
    const { decide, encode, effects, fresh = false, begins = false } = command;
    const result = await retryOnConflict(this.#options, async (again) => {
      const reload = fresh || again;
      const before = begins && !reload ? this.cachedOrInitial(stream) : await this.loadOne(stream, reload);
      const events = decide(before.state, before.version);
      const after = this.evolve(before, events);
      await this.#options.store.append(
        [{ stream, expected: before.version, events: encode(events) }],
        effects?.(after, events),
      );
      this.cacheCommitted(before, after);
      return { after, events };
    });
    return result === 'already-handled' ? { after: await this.loadOne(stream), events: [] } : result;
  }

  /** Reads the state of one stream, as `load` gives it. */
  async loadOne(stream: string, fresh = false): Promise<VersionedState<State>> {
    const cached = fresh || !this.#trust.isTrusted || this.#loading.has(stream) ? undefined : this.#cache.get(stream);
    if (cached) {
      this.#trust.observe(false);
      return cached;
    }
    const [loaded = this.#initial(stream)] = await this.load([stream], fresh);
    return loaded;
  }

  /**
   * Returns the states of `streams`, in that order. Cached states are used unchecked, unless `fresh` is set or the
   * cache has often been stale: then the store is asked for newer events.
   * Callers who come while a stream is being folded wait for that, and then ask only for what is newer.
   */
  async load(streams: string[], fresh = false): Promise<VersionedState<State>[]> {
    const awaited = streams.map((stream) => this.#loading.get(stream)).filter((each) => each !== undefined);
    if (awaited.length > 0) await Promise.all(awaited);
    const cold = streams.filter((stream) => !this.#cache.has(stream) && !this.#loading.has(stream));
    const loading = this.#load(streams, fresh || awaited.length > 0);
    for (const stream of cold) this.#loading.set(stream, loading);
    try {
      return await loading;
    } finally {
      for (const stream of cold) this.#loading.delete(stream);
    }
  }

  async #load(streams: string[], fresh: boolean): Promise<VersionedState<State>[]> {
    const known = new Map(streams.map((stream) => [stream, this.#cache.get(stream)]));
    const checks = fresh || !this.#trust.isTrusted;
    const wanted = streams.filter((stream) => checks || !known.get(stream));
    const folded = wanted.length > 0 ? await this.#fetch(wanted, known) : new Map<string, VersionedState<State>>();
    if (!folded) {
      // The database was restored to an earlier state, or a stream has expired, so the cached states are invalid.
      for (const stream of streams) this.#cache.delete(stream);
      return this.#load(streams, true);
    }
    for (const [stream, cached] of known)
      if (cached) this.#trust.observe((folded.get(stream) ?? cached).version > cached.version);
    return streams.map((stream) => folded.get(stream) ?? known.get(stream) ?? this.#initial(stream));
  }

  /**
   * Brings states up to date, and caches them. Their first pages come in one round trip.
   * @param known the states to go on from; the cache may hold others by now.
   * @returns undefined if the store is no longer the one that a known state came from
   */
  async #fetch(streams: string[], known: Map<string, VersionedState<State> | undefined>) {
    const { store } = this.#options;
    const epoch = store.epoch?.() ?? 0;
    const folded = new Map<string, VersionedState<State>>();
    for (const first of await store.load(streams.map((stream) => this.#wanted(stream, known.get(stream))))) {
      const { stream } = first;
      const cached = known.get(stream);
      const before = cached ?? { ...this.#initial(stream), epoch };
      const after =
        versionReached(first) < first.version ? await this.#foldPages(first, before) : this.#fold(first, before);
      if (!after) return undefined;
      this.#remember(after);
      if (!cached) this.#saveIfFarFrom(first.snapshot, after);
      folded.set(stream, after);
    }
    return folded;
  }

  /** No commit may pass a multiple of `snapshotEvery` for long, and until then each process would fold the same events again. */
  #saveIfFarFrom(snapshot: Snapshot | undefined, loaded: VersionedState<State>): void {
    const { snapshotEvery = SNAPSHOT_EVERY } = this.#options;
    if (loaded.version - (snapshot?.version ?? 0) >= snapshotEvery) this.#saveSnapshot(loaded);
  }

  async #foldPages(first: LoadedStream, before: VersionedState<State>): Promise<VersionedState<State> | undefined> {
    let after: VersionedState<State> | undefined = before;
    for await (const page of pagesFrom(this.#options.store, first)) {
      after = this.#fold(page, after);
      if (!after) break;
    }
    return after;
  }

  /**
   * Returns the cached state, or else the initial one, without asking the store. Use it before an append that is nearly
   * always the first of its stream: the append's version check catches the exceptions.
   */
  cachedOrInitial(stream: string): VersionedState<State> {
    return this.#cache.get(stream) ?? this.#initial(stream);
  }

  /** Applies events to a state, and returns the new state. */
  evolve(before: VersionedState<State>, events: Event[]): VersionedState<State> {
    const { decider } = this.#options;
    return { ...before, version: before.version + events.length, state: fold(decider, events, before.state) };
  }

  /** Caches the state that results from an append of `events`. */
  cacheAppended(before: VersionedState<State>, events: Event[]): void {
    this.cacheCommitted(before, this.evolve(before, events));
  }

  /** Like `cacheAppended`, for a caller that already has the new state. */
  cacheCommitted(before: VersionedState<State>, { stream, version, state }: VersionedState<State>): void {
    const { snapshotEvery = SNAPSHOT_EVERY } = this.#options;
    if (!this.#isCurrent(before)) return;
    const after = { stream, version, state, ...this.#stamp() };
    this.#remember(after);
    if (Math.floor(version / snapshotEvery) > Math.floor(before.version / snapshotEvery)) this.#saveSnapshot(after);
  }

  #saveSnapshot({ stream, version, state }: VersionedState<State>): void {
    const { store, snapshotSchema: schema, snapshotCodec } = this.#options;
    const json = snapshotCodec ? snapshotCodec.write(state) : state;
    if (json !== undefined) store.saveSnapshot(stream, { version, schema, state: json }).catch(() => undefined);
  }

  /** The cached states of the store's current epoch. */
  get #cache(): Cache<VersionedState<State>> {
    const epoch = this.#options.store.epoch?.() ?? 0;
    if (epoch !== this.#epoch) this.#states.clear();
    this.#epoch = epoch;
    return this.#states;
  }

  #initial(stream: string): VersionedState<State> {
    return { stream, version: 0, state: this.#options.decider.initial, ...this.#stamp() };
  }

  #stamp(): Pick<VersionedState<State>, 'epoch'> | undefined {
    const epoch = this.#options.store.epoch?.();
    return epoch ? { epoch } : undefined;
  }

  #isCurrent({ epoch = 0 }: VersionedState<State>): boolean {
    return epoch === (this.#options.store.epoch?.() ?? 0);
  }

  #wanted(stream: string, known: VersionedState<State> | undefined): StreamRead {
    const from = known ? { after: known.version } : { snapshotSchema: this.#options.snapshotSchema };
    return { stream, ...from, isPaged: true };
  }

  /**
   * Folds a page of events into the state that they follow.
   * @returns undefined if that state is of an earlier epoch, or ahead of the stream
   */
  #fold(page: LoadedStream, before: VersionedState<State>): VersionedState<State> | undefined {
    if (!this.#isCurrent(before) || page.version < before.version) return undefined;
    const { decider, decode, snapshotCodec } = this.#options;
    const read = snapshotCodec?.read ?? ((json: unknown) => json as State);
    return {
      stream: page.stream,
      version: versionReached(page),
      ...(page.hasExpired && { hasExpired: page.hasExpired }),
      state: fold(
        decider,
        page.events.map((each) => decode(each)),
        page.snapshot ? read(page.snapshot.state) : before.state,
      ),
      ...this.#stamp(),
    };
  }

  #remember(loaded: VersionedState<State>): void {
    if ((this.#cache.get(loaded.stream)?.version ?? 0) > loaded.version) return;
    if (this.#options.isCacheable?.(loaded.state) === false) this.#cache.delete(loaded.stream);
    else this.#cache.set(loaded.stream, loaded);
  }
}
