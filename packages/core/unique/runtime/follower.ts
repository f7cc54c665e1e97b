import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { findLastEvent } from '@tradewind/event-store/last-event.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { storeErrors, type EventStore } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { wireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PartContext } from '../../parts/part.ts';
import { SubjectErased } from '../../privacy/erasure-journal.ts';
import type { Erasure } from '../../privacy/keys/port.ts';
import { isTenantSubject } from '../../privacy/tenant-erasure.ts';
import { digestsIn, holdingLevels, type Duplicate } from './levels.ts';
import type { Reservations } from './reservations.ts';
import { reserveStored, type Outcome } from './reserve-stored.ts';

/** A process rests after a second without work, so a shorter pause lets it see the last write first. */
const POLL_MS = 800;
/** A value is given away only if all events that are older than this have their reservations. */
const MAX_LAG_MS = 5_000;
const PAGE = 1_000;
const MAX_LISTED = 1_000;

/** How far the processes with one rule have read the store. */
interface Progress {
  position: number;
  /** Set while a new rule goes through its streams by name, instead of all events. It then goes on at the position `end`. */
  listing?: { end: number; after: string };
  /** The streams that share a value, and those whose values could not be computed. Each start reads them again. */
  duplicated: string[];
  unreadable: string[];
}

const progressLevels = new TypedLevels<Progress>('uniqueProgress', { position: 0, duplicated: [], unreadable: [] });

/**
 * Reads a store's events in their order, and reserves the values of those that came without reservations: events from before
 * the rule, from a process that does not have it, or from a recovery. Every process does so, and they share their progress.
 */
export class Follower {
  readonly #reservations: Reservations;
  readonly #context: PartContext;
  /** The store without decryption, since only the streams and versions of events matter here. */
  readonly #store: EventStore;
  readonly #key: string;
  #caughtUp: { at: number; epoch?: number | undefined } = { at: -Infinity };
  #running: Promise<unknown> | undefined;

  constructor(reservations: Reservations, context: PartContext) {
    this.#reservations = reservations;
    this.#context = context;
    this.#store = context.personal?.leaveSealed(context.store) ?? context.store;
    this.#key = reservations.prefix + reservations.rule;
  }

  /**
   * Reads to the end of the store.
   * @param reviews whether to read the duplicated and unreadable streams again.
   */
  async catchUp({ reviews = false } = {}): Promise<Duplicate[]> {
    const { clock, logger } = this.#context.runtime;
    const duplicates: Duplicate[] = [];
    for (let isDue = reviews; ; isDue = false) {
      const began = { at: clock.elapsed(), epoch: this.#store.epoch?.() };
      const { data: progress } = await progressLevels.read(this.#store, this.#key);
      const page = await this.#store.readAll(progress.position, PAGE, { inBackground: true });
      if (isWorthListing(progress, page)) {
        duplicates.push(...(await this.#reserveListed(began.epoch)));
        continue;
      }
      const events = page.map(({ event }) => event);
      const { position } = page.at(-1) ?? progress;
      const outcome = await reserveStored(
        await this.#select(events, progress, isDue),
        this.#reservations,
        this.#context,
      );
      if (page.length + outcome.streams.length > 0)
        await this.#save((before) => advance(before, position, outcome), began.epoch);
      duplicates.push(...outcome.duplicates);
      if (!isFullPage(page, PAGE)) return ((this.#caughtUp = began), duplicates);
      if (reviews)
        logger.info({ streams: this.#reservations.prefix, position }, 'stored unique values are being reserved');
    }
  }

  /** Catches up, unless this process has just done so on this database. */
  async ensureRecent(): Promise<void> {
    const oldest = this.#context.runtime.clock.elapsed() - MAX_LAG_MS;
    while (this.#caughtUp.at < oldest || this.#caughtUp.epoch !== this.#store.epoch?.()) await this.#catchUpOnce();
  }

  follow(): Stoppable {
    const { clock, logger } = this.#context.runtime;
    return startJob(clock, {
      pausesFirst: true,
      everyMs: POLL_MS,
      run: () => this.#catchUpOnce(),
      onError: (err) => logger.info({ err }, 'the unique values of new events cannot be looked up'),
    });
  }

  #catchUpOnce(): Promise<unknown> {
    return (this.#running ??= this.catchUp().finally(() => (this.#running = undefined)));
  }

  /** Selects the streams whose holdings lack one of these events, or may have a value that one of them erases. */
  async #select(events: Envelope[], progress: Progress, reviews: boolean): Promise<string[]> {
    const { prefix, rule } = this.#reservations;
    const own = events.filter(({ subject }) => subject.startsWith(prefix));
    const versions = new Map(own.map(({ subject, streamversion = 0 }) => [subject, streamversion]));
    const holdings = await this.#reservations.holdings([...versions.keys()]);
    const behind = [...versions].flatMap(([stream, version], at) =>
      digestsIn((holdings[at] ?? holdingLevels.absent).data, rule, version) ? [] : stream,
    );
    const erasure = wireType(SubjectErased.definition);
    const erased = events.flatMap(({ type, data }) => (type === erasure ? (data as Erasure).subject : []));
    const ofPeople = erased.flatMap((subject) => (isTenantSubject(subject) ? [] : prefix + subject));
    if (erased.length > 0) await this.#context.personal?.systemKeys?.learnErasures();
    const listed = reviews || erased.length > 0 ? [...progress.duplicated, ...progress.unreadable] : [];
    return [...new Set([...behind, ...ofPeople, ...listed])];
  }

  /** Reserves the values of all streams of the aggregate. All processes keep the end that the first of them has found. */
  async #reserveListed(epoch: number | undefined): Promise<Duplicate[]> {
    const { prefix } = this.#reservations;
    const duplicates: Duplicate[] = [];
    const first = { end: (await findLastEvent(this.#store))?.position ?? 0, after: '' };
    await this.#save((before) => ({ listing: first, ...before }), epoch);
    for (;;) {
      const { position, listing } = (await progressLevels.read(this.#store, this.#key)).data;
      if (position > 0 || !listing) return duplicates;
      const streams = (await this.#store.listStreams(prefix, listing.after, PAGE)).map(({ stream }) => stream);
      const outcome = await reserveStored(streams, this.#reservations, this.#context);
      duplicates.push(...outcome.duplicates);
      const after = streams[PAGE - 1];
      await this.#save(
        (before) =>
          after
            ? { ...advance(before, 0, outcome), listing: { ...listing, after } }
            : advance(before, listing.end, outcome),
        epoch,
      );
      this.#context.runtime.logger.info({ streams: prefix, after }, 'stored unique values are being reserved');
    }
  }

  async #save(change: (before: Progress) => Progress, epoch: number | undefined): Promise<void> {
    await retryOnConflict(this.#context.runtime, async () => {
      const { revision, data: before } = await progressLevels.read(this.#store, this.#key);
      // A restored database may have other events at these positions.
      if (this.#store.epoch?.() !== epoch) throw storeErrors.error('store-unchecked');
      await progressLevels.write(this.#store, revision, change(before), this.#key);
    });
  }
}

/** Whether a rule is new, and the store has more events than its first page. */
function isWorthListing({ position }: Progress, page: unknown[]): boolean {
  return position === 0 && isFullPage(page, PAGE);
}

/** @throws Error if so many streams are unreadable that the rule would mean little */
function advance(before: Progress, position: number, outcome: Outcome): Progress {
  const read = new Set(outcome.streams);
  const update = (old: string[], found: string[]) => [...new Set([...old.filter((each) => !read.has(each)), ...found])];
  const unreadable = update(before.unreadable, outcome.unreadable);
  if (unreadable.length > MAX_LISTED)
    throw new Error(`the unique values of over ${MAX_LISTED} aggregates cannot be computed: the log says why`);
  const sharing = outcome.duplicates.flatMap(({ streams }) => streams);
  const duplicated = update(before.duplicated, sharing).slice(0, MAX_LISTED);
  return { position: Math.max(before.position, position), duplicated, unreadable };
}
