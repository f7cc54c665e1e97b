import { actAs } from '@tradewind/chassis/acting.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import { keyIdOf, SECRET_BYTES, type KeyName } from './cipher.ts';
import type { ErasureJournal } from './erasure-journal.ts';
import { privacyErrors } from './errors.ts';
import { followErasures } from './kept-erasures.ts';
import type { Erasure, KeyStore } from './keys/port.ts';
import { checkSubjects } from './subject.ts';
import { enclosingSubjectOf } from './tenant-erasure.ts';

/** How often a process that holds keys polls for erasures. */
const POLL_EVERY_MS = 2_000;
/** The key store is shared, and may have been restored, so a resting service polls too. */
const RESTING_POLL_EVERY_MS = 60_000;
/**
 * A process uses cached keys, and values decrypted with them, for at most this long after its last poll for erasures.
 */
export const FORGOTTEN_WITHIN_MS = 5_000;
const MAX_CACHED_PEOPLE = 50_000;

type Runtime = Pick<ServiceRuntime, 'clock' | 'random' | 'logger'>;

/** A person's secrets by the ids of their keys. */
export type Secrets = ReadonlyMap<string, string> | 'erased';

/**
 * Caches the personal-data keys of one process. It also copies erasures between the key store and the service's
 * `ErasureJournal`, so that both have all of them. It does no I/O before its first use.
 */
export class Keyring {
  readonly #store: KeyStore;
  readonly #journal: ErasureJournal | undefined;
  readonly #runtime: Runtime;
  readonly #listKept: (count: number) => Promise<Erasure[]>;
  readonly #cache = new Map<string, Secrets>();
  readonly #erased = new Map<string, Erasure | undefined>();
  readonly #turns = new KeyedQueue();
  #started = false;
  #isStopped = false;
  #hasPolled = false;
  #epoch = 0;
  /**
   * When the last successful poll for erasures began, in monotonic milliseconds; undefined once that is too long ago.
   */
  #polledAt: number | undefined;
  /**
   * The key store's number of erasures and the journal's list when the two last matched. Equal values skip the
   * comparison.
   */
  #agreed: { count: number; recorded: Erasure[] | undefined } | undefined;
  #polling: Promise<void> | undefined;
  #watching: RunningJob | undefined;

  constructor(store: KeyStore, journal: ErasureJournal | undefined, runtime: Runtime) {
    this.#store = store;
    this.#journal = journal;
    this.#runtime = runtime;
    this.#listKept = followErasures(store, runtime.clock);
  }

  /** Returns a number that changes whenever values that were decrypted before may no longer be used. */
  epoch(): number {
    if (this.#polledAt !== undefined && this.#runtime.clock.elapsed() - this.#polledAt > FORGOTTEN_WITHIN_MS) {
      this.#polledAt = undefined;
      this.forget();
    }
    return this.#epoch;
  }

  /** Drops all keys, and begins a new epoch. */
  forget(): void {
    this.#cache.clear();
    this.#epoch += 1;
  }

  /**
   * Gets the keys that sealed values name.
   * @throws CodedError `personal-key-unavailable` · `keys-unavailable`
   */
  async toOpen(names: KeyName[]): Promise<Map<string, Secrets>> {
    const lacks = (found: Map<string, Secrets>, { subject, key }: KeyName) => {
      const secrets = found.get(subject);
      return secrets !== 'erased' && !secrets?.has(key);
    };
    const found = await this.#cached(names.map(({ subject }) => subject));
    await this.#fetch(
      names.flatMap((name) => (lacks(found, name) ? [name.subject] : [])),
      found,
    );
    const missing = names.find((name) => lacks(found, name));
    if (!missing) return found;
    const { subject, key } = missing;
    const detail = `the key ${key} of ${subject} is missing, and ${subject} was not erased: check PERSONAL_KEYS_URL, or restore the backup of the keys`;
    this.#runtime.logger.error({ code: 'personal-key-unavailable', subject, key }, detail);
    throw privacyErrors.error('personal-key-unavailable', detail);
  }

  /**
   * Gets the keys of people, and makes those that do not exist.
   * @throws CodedError `keys-unavailable`; Problem `request-invalid`
   */
  async toSeal(subjects: string[]): Promise<Map<string, Secrets>> {
    checkSubjects(subjects);
    const found = await this.#cached(subjects);
    const lacking = () => [...new Set(subjects)].filter((subject) => !found.has(subject));
    await this.#fetch(lacking(), found);
    const made = lacking().map((subject) => ({
      subject,
      secret: this.randomBytes(SECRET_BYTES).toString('base64url'),
    }));
    if (made.length > 0) await this.#store.add(made);
    // The new keys are read back, since an erasure may have come first.
    await this.#fetch(lacking(), found);
    if (lacking().length > 0) throw privacyErrors.error('keys-unavailable', 'the key store has lost a new key');
    return found;
  }

  randomBytes(count: number): Buffer {
    const bytes = this.#runtime.random.bytes?.(count);
    if (!bytes) throw new Error('personal data can be sealed only with a source of randomness that has bytes()');
    return Buffer.from(bytes);
  }

  /** Tells whether a person has a key, has none, or is erased. */
  async stateOf(subject: string): Promise<'live' | 'none' | Erasure> {
    await this.#poll();
    return this.#erased.get(subject) ?? ((await this.#store.find([subject])).has(subject) ? 'live' : 'none');
  }

  /**
   * Tells whether a person was erased at the last poll. It waits only for the first one, so an outage of the key store delays nobody.
   * @throws CodedError `keys-unavailable`
   */
  async knowsErased(subject: string): Promise<boolean> {
    this.#watch();
    if (!this.#hasPolled) await this.#sharedPoll();
    return this.#isErased(subject);
  }

  /**
   * Destroys a person's key, and records that in the key store and the journal.
   * @returns the first erasure of that person
   */
  async erase(erasure: Erasure): Promise<Erasure> {
    await this.#store.erase([erasure]);
    // Another process of the service may record this erasure, or another one, at the same moment.
    await retryOnConflict(this.#runtime, () => this.#poll({ mustRecord: true }));
    return this.#erased.get(erasure.subject) ?? erasure;
  }

  /**
   * Lets the keyring work in the background, and write to the journal. A tool that only reads never calls this.
   * @param atOnce whether to begin polling for erasures now, instead of at the first use.
   */
  start(atOnce: boolean): void {
    this.#started = true;
    // A part that has started earlier may have caused a poll, which could record nothing in the journal.
    this.#agreed = undefined;
    if (atOnce) this.#watch();
  }

  /** Begins to poll for erasures. */
  #watch(): void {
    if (!this.#started || this.#isStopped || this.#watching) return;
    const { clock, logger } = this.#runtime;
    const job = {
      everyMs: POLL_EVERY_MS,
      restsAtMostMs: RESTING_POLL_EVERY_MS,
      run: () => this.#sharedPoll().finally(() => this.epoch()),
      onError: (err: unknown) => logger.warn({ err }, 'erasures cannot be looked up'),
    };
    // The job runs as the system: a request may have started it, and its writes must not name that request's caller.
    void actAs(SYSTEM, async () => (this.#watching = startJob(clock, job)));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#watching?.stop();
  }

  async #cached(subjects: string[]): Promise<Map<string, Secrets>> {
    this.#watch();
    this.epoch();
    if (this.#polledAt === undefined) await this.#sharedPoll();
    const found = new Map<string, Secrets>();
    for (const subject of subjects) {
      const known = this.#isErased(subject) ? 'erased' : this.#cache.get(subject);
      if (known) found.set(subject, known);
    }
    return found;
  }

  /** Reads the keys of people from the store into `found`, and caches them. */
  async #fetch(subjects: string[], found: Map<string, Secrets>): Promise<void> {
    if (subjects.length === 0) return;
    for (const [subject, stored] of await this.#store.find([...new Set(subjects)])) {
      if (stored === 'erased') this.#learn(subject, undefined);
      const isErased = stored === 'erased' || this.#isErased(subject);
      const secrets = isErased ? 'erased' : new Map(stored.map((secret) => [keyIdOf(secret), secret]));
      if (this.#cache.size >= MAX_CACHED_PEOPLE) this.#cache.clear();
      this.#cache.set(subject, secrets);
      found.set(subject, secrets);
    }
  }

  #isErased(subject: string): boolean {
    return this.#erased.has(subject) || this.#erased.has(enclosingSubjectOf(subject));
  }

  #learn(subject: string, erasure: Erasure | undefined): void {
    if (!this.#erased.has(subject)) this.forget();
    this.#erased.set(subject, this.#erased.get(subject) ?? erasure);
  }

  #sharedPoll(): Promise<void> {
    return (this.#polling ??= this.#poll().finally(() => (this.#polling = undefined)));
  }

  /**
   * Polls for erasures, and copies those that only the key store or only the journal has to the other.
   * @param mustRecord whether a failed write to the journal is thrown. Otherwise the next poll tries again.
   */
  #poll({ mustRecord = false } = {}): Promise<void> {
    return this.#turns.run(['poll'], async () => {
      const began = this.#runtime.clock.elapsed();
      const [count, recorded] = await Promise.all([this.#store.countErasures(), this.#journal?.read()]);
      const isAgreed = this.#agreed?.count === count && this.#agreed.recorded === recorded;
      // The folder key store counts an erasure a moment before it can be read, so the number that was read is
      // remembered.
      const { read, unrecorded } = isAgreed
        ? { read: count, unrecorded: [] }
        : await this.#destroyErased(count, recorded);
      this.#polledAt = began;
      this.#hasPolled = true;
      try {
        if (this.#started) await this.#journal?.record(unrecorded);
        this.#agreed = { count: read, recorded };
      } catch (error) {
        if (mustRecord) throw error;
      }
    });
  }

  /**
   * Destroys the keys that a restore of the key store has brought back.
   * @returns how many erasures were read from the key store, and those that the journal lacks
   */
  async #destroyErased(count: number, recorded: Erasure[] = []): Promise<{ read: number; unrecorded: Erasure[] }> {
    const kept = await this.#listKept(count);
    for (const erasure of [...recorded, ...kept]) this.#learn(erasure.subject, erasure);
    const known = [...this.#erased.values()].flatMap((erasure) => erasure ?? []);
    const forgotten = without(known, kept);
    if (forgotten.length > 0) {
      await this.#store.erase(forgotten);
      this.#runtime.logger.warn({ people: forgotten.length }, 'the key store had lost erasures, which are repeated');
    }
    return { read: kept.length, unrecorded: without(known, recorded) };
  }
}

function without(all: Erasure[], others: Erasure[]): Erasure[] {
  const subjects = new Set(others.map(({ subject }) => subject));
  return all.filter(({ subject }) => !subjects.has(subject));
}
