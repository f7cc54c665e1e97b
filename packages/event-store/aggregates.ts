import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { fold, type Decider } from '@tradewind/messages/decider.ts';
import type { Envelope, NewEvent } from '@tradewind/messages/envelope.ts';
import { CacheTrust } from './cache-trust.ts';
import type { AppendEffects, EventStore, LoadedStream, StreamRead, Version } from './port.ts';
import { retryOnConflict } from './retry-on-conflict.ts';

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
  /** The number of states that are cached in memory. Default 10,000. */
  cacheSize?: number;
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
  #cached = { epoch: 0, states: new Map<string, VersionedState<State>>() };
  readonly #trust = new CacheTrust();

  constructor(options: AggregatesOptions<State, Event>) {
    this.#options = options;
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
    const [loaded = this.#initial(stream)] = await this.load([stream], fresh);
    return loaded;
  }

  /**
   * Returns the states of `streams`, in that order. Cached states are used unchecked, unless `fresh` is set or the
   * cache has often been stale: then the store is asked for newer events.
   */
  async load(streams: string[], fresh = false): Promise<VersionedState<State>[]> {
    const cache = this.#cache;
    const known = new Map(streams.map((stream) => [stream, cache.get(stream)]));
    const checks = fresh || !this.#trust.isTrusted;
    const wanted = streams.filter((stream) => checks || !known.get(stream));
    const loaded =
      wanted.length > 0
        ? await this.#options.store.load(wanted.map((stream) => this.#wanted(stream, known.get(stream))))
        : [];
    if (cache !== this.#cache || loaded.some(({ stream, version }) => version < (known.get(stream)?.version ?? 0))) {
      // The database was restored to an earlier state, or a stream has expired, so the cached states are invalid.
      for (const stream of streams) this.#cache.delete(stream);
      return this.load(streams, true);
    }
    const folded = new Map(loaded.map((each) => [each.stream, this.#fold(each, known.get(each.stream))]));
    for (const [stream, cached] of known)
      if (cached) this.#trust.observe((folded.get(stream) ?? cached).version > cached.version);
    return streams.map((stream) => folded.get(stream) ?? known.get(stream) ?? this.#initial(stream));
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
    const { store, snapshotSchema: schema, snapshotEvery = 200, snapshotCodec } = this.#options;
    if (!this.#isCurrent(before)) return;
    this.#remember({ stream, version, state, ...this.#stamp() });
    if (Math.floor(version / snapshotEvery) <= Math.floor(before.version / snapshotEvery)) return;
    const json = snapshotCodec ? snapshotCodec.write(state) : state;
    if (json !== undefined) store.saveSnapshot(stream, { version, schema, state: json }).catch(() => undefined);
  }

  /** The cached states of the store's current epoch. */
  get #cache(): Map<string, VersionedState<State>> {
    const epoch = this.#options.store.epoch?.() ?? 0;
    if (epoch !== this.#cached.epoch) this.#cached = { epoch, states: new Map() };
    return this.#cached.states;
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
    return known ? { stream, after: known.version } : { stream, snapshotSchema: this.#options.snapshotSchema };
  }

  /**
   * Folds loaded events into a state.
   * @param known the state that they follow; the cache may hold another one by now.
   */
  #fold(loaded: LoadedStream, known: VersionedState<State> | undefined): VersionedState<State> {
    const { decider, decode, snapshotCodec } = this.#options;
    const read = snapshotCodec?.read ?? ((json: unknown) => json as State);
    const start = loaded.snapshot ? read(loaded.snapshot.state) : known ? known.state : decider.initial;
    const after = {
      stream: loaded.stream,
      version: loaded.version,
      ...(loaded.hasExpired && { hasExpired: loaded.hasExpired }),
      state: fold(
        decider,
        loaded.events.map((each) => decode(each)),
        start,
      ),
      ...this.#stamp(),
    };
    this.#remember(after);
    return after;
  }

  #remember(loaded: VersionedState<State>): void {
    if ((this.#cache.get(loaded.stream)?.version ?? 0) > loaded.version) return;
    this.#cache.delete(loaded.stream);
    if (this.#options.isCacheable?.(loaded.state) === false) return;
    this.#cache.set(loaded.stream, loaded);
    if (this.#cache.size <= (this.#options.cacheSize ?? 10_000)) return;
    // An entry is evicted only when the cache is full, since finding a Map's first key is slow after many deletions.
    const oldest = this.#cache.keys().next().value;
    if (oldest !== undefined) this.#cache.delete(oldest);
  }
}
