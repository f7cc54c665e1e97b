import { isDeepStrictEqual } from 'node:util';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { DatabaseClock } from '@tradewind/event-store/database-clock.ts';
import type { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';

/** By default, a process that has sent no heartbeat for this long counts as dead. */
export const HEARTBEAT_LASTS_MS = 15_000;
/** An entry that expired this long ago gets no grace. */
const LONG_DEAD_MS = 300_000;

/** The entries of a registry by process. `until` is when a process counts as dead, by the database's clock. */
export type Entries<Entry> = Record<string, Entry & { until: number }>;

/** Selects the entries of the living processes. @param now by the database's clock */
export function living<Entry>(entries: Entries<Entry>, now: number): Entries<Entry> {
  return Object.fromEntries(Object.entries(entries).filter(([, { until }]) => until > now));
}

interface RegistryOptions<Entry> {
  levels: TypedLevels<Entries<Entry>>;
  key?: string;
  /** How long an entry lasts. Default `HEARTBEAT_LASTS_MS`. */
  lastsMs?: number;
  /** An entry that has not changed is written again only at this age. Default: always. */
  renewAfterMs?: number;
  /**
   * After an outage of the database, all entries have expired although their processes live. So an expired entry still
   * counts until this process has been reading without a gap for this long. Default 0.
   */
  graceMs?: number;
}

/** A registry at one revision, as one process sees it. */
export interface Reading<Entry> {
  revision: number;
  /** The entries of the other living processes. */
  others: Entries<Entry>;
  /**
   * Writes or removes the entry of this process, and drops those of the dead.
   * @throws CodedError `stream-conflict` if another process has written since
   */
  save(entry: Entry | undefined): Promise<void>;
}

/**
 * Tells the processes of a service which of them are alive, and what each has to say: its sagas, its slow calls, its share of
 * a limit, or its retention. The entries are in one level of their store, and expire by the database's clock, so the clocks
 * of the processes need not agree.
 */
export class ProcessRegistry<Entry extends object> {
  readonly #store: EventStore;
  readonly #runtime: Pick<ServiceRuntime, 'clock' | 'random'>;
  readonly #options: RegistryOptions<Entry>;
  readonly #databaseClock: DatabaseClock;
  #id: string | undefined;
  #reads = { since: -Infinity, lastAt: -Infinity };

  constructor(store: EventStore, runtime: Pick<ServiceRuntime, 'clock' | 'random'>, options: RegistryOptions<Entry>) {
    this.#store = store;
    this.#runtime = runtime;
    this.#options = options;
    this.#databaseClock = new DatabaseClock(store, runtime.clock);
  }

  /** The name of this process in the registry. */
  get id(): string {
    return (this.#id ??= this.#runtime.random.id());
  }

  async read(): Promise<Reading<Entry>> {
    const { levels, key, lastsMs = HEARTBEAT_LASTS_MS, renewAfterMs = 0 } = this.#options;
    const time = await this.#databaseClock.calibrate();
    // The time is taken before the read, so that a slow answer makes nobody seem dead.
    const [now, askedAt] = [time.earliest(), this.#runtime.clock.elapsed()];
    const { revision, data } = await levels.read(this.#store, key);
    const { [this.id]: own, ...stored } = data;
    const others = living(stored, this.#isInGrace(askedAt) ? now - LONG_DEAD_MS : now);
    const save = async (entry: Entry | undefined) => {
      const until = time.latest() + lastsMs;
      const isFresh = own && Math.abs(until - own.until) < renewAfterMs;
      if (entry ? isFresh && isDeepStrictEqual(own, JSON.parse(JSON.stringify({ ...entry, until: own.until }))) : !own)
        return;
      await levels.write(this.#store, revision, { ...others, ...(entry && { [this.id]: { ...entry, until } }) }, key);
    };
    return { revision, others, save };
  }

  /** Writes or removes the entry of this process. @returns the entries of the other living processes */
  async announce(entry: Entry | undefined): Promise<Entries<Entry>> {
    let others: Entries<Entry> = {};
    await retryOnConflict(this.#runtime, async () => {
      const reading = await this.read();
      others = reading.others;
      await reading.save(entry);
    });
    return others;
  }

  #isInGrace(askedAt: number): boolean {
    const [{ graceMs = 0 }, now] = [this.#options, this.#runtime.clock.elapsed()];
    const since = now - this.#reads.lastAt > graceMs ? now : this.#reads.since;
    this.#reads = { since, lastAt: now };
    return graceMs > 0 && askedAt - since < graceMs;
  }
}
