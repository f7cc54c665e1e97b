import type { Stored } from '@tradewind/event-store/levels/typed.ts';
import type { LevelChange } from '@tradewind/event-store/port.ts';
import { pagesFrom, versionReached } from '@tradewind/event-store/stream-pages.ts';
import type { PartContext } from '../../parts/part.ts';
import { storedNameOf } from '../../parts/stored-names.ts';
import { ruleIdOf, type UniqueRules } from '../rule.ts';
import { Digests } from './digests.ts';
import {
  differenceOf,
  duplicatesIn,
  toChanges,
  holdingLevels,
  reservationLevels,
  type Reservation,
  type Duplicate,
  type Holding,
  type Reading,
} from './levels.ts';
import { StoredValues, type Fold } from './stored-values.ts';

/** Stored data may have thousands of aggregates with one value, so a reservation's streams are loaded a few at a time. */
const RIVALS_AT_ONCE = 10;

/** Reads the holdings, reservations and events of one kind of aggregate. */
export class Reservations {
  /** The prefix of the aggregate's streams. */
  readonly prefix: string;
  readonly rule: string;
  readonly digests: Digests;
  readonly #context: PartContext;
  readonly #values: StoredValues;

  constructor(rules: UniqueRules, fold: Fold, context: PartContext) {
    this.#context = context;
    this.#values = new StoredValues(rules, fold, context.contract);
    const keys = this.#values.mayBePersonal ? context.personal?.systemKeys : undefined;
    this.prefix = `${storedNameOf(rules)}-`;
    this.rule = ruleIdOf(rules) + (keys ? '.keyed' : '');
    this.digests = new Digests(context, this.prefix, keys);
  }

  holdings(streams: string[]): Promise<Stored<Holding>[]> {
    return holdingLevels.readAll(this.#context.store, streams);
  }

  /** Finds a stream whose value of a field has this digest. */
  async findHolder(field: string, digest: string): Promise<string | undefined> {
    const { data } = await reservationLevels.read(this.#context.store, digest);
    for (let at = 0; at < data.streams.length; at += RIVALS_AT_ONCE) {
      const readings = await this.read(data.streams.slice(at, at + RIVALS_AT_ONCE));
      const holder = readings.find(({ digests }) => digests[field] === digest);
      if (holder) return holder.stream;
    }
    return undefined;
  }

  /** Computes the values of aggregates from their events. Streams without events are left out. */
  async read(streams: string[]): Promise<Reading[]> {
    if (streams.length === 0) return [];
    // The holdings are read first, so that none is newer than the events that replace it.
    const holdings = await this.holdings(streams);
    const loaded = await this.#context.store.load(streams.map((stream) => ({ stream, after: 0, isPaged: true })));
    const readings = loaded.map(async (first, at) => {
      const { stream } = first;
      let [folded, version] = [this.#values.fold([]), 0];
      for await (const page of pagesFrom(this.#context.store, first))
        [folded, version] = [this.#values.fold(page.events, folded), versionReached(page)];
      const { values, erased } = version > 0 ? this.#values.of(folded) : { values: {}, erased: [] };
      const digests = await this.digests.of(stream, values);
      return { stream, version, rule: this.rule, digests, erased, stored: holdings[at] ?? holdingLevels.absent };
    });
    return (await Promise.all(readings)).filter(({ version }) => version > 0);
  }

  /**
   * Returns the changes that store readings, and the duplicates that would result. A reservation only says where to look: an
   * erasure or a process without the rule may have taken its value away. So the aggregates that it lists are read too.
   * @param watched digests to check for duplicates, besides those that the readings reserve.
   */
  async plan(given: Reading[], watched: string[]): Promise<{ levels: LevelChange[]; duplicates: Duplicate[] }> {
    const readings = [...given];
    const seen = new Set(given.map(({ stream }) => stream));
    const reservations = new Map<string, Stored<Reservation>>();
    const rivalsFor = (digest: string) =>
      readings.filter(({ digests }) => Object.values(digests).includes(digest)).length > 1
        ? []
        : (reservations.get(digest) ?? reservationLevels.absent).data.streams
            .filter((each) => !seen.has(each))
            .slice(0, RIVALS_AT_ONCE);
    for (;;) {
      const differences = readings.map(differenceOf);
      const wanted = [...watched, ...differences.flatMap(({ reserved }) => reserved)];
      await this.#addReservations([...wanted, ...differences.flatMap(({ freed }) => freed)], reservations);
      const rivals = [...new Set(wanted.flatMap(rivalsFor))];
      if (rivals.length === 0) return { levels: toChanges(readings, reservations), duplicates: duplicatesIn(readings) };
      for (const stream of rivals) seen.add(stream);
      readings.push(...(await this.read(rivals)));
    }
  }

  async #addReservations(digests: string[], reservations: Map<string, Stored<Reservation>>): Promise<void> {
    const unread = [...new Set(digests)].filter((digest) => !reservations.has(digest));
    const found = await reservationLevels.readAll(this.#context.store, unread);
    for (const [at, digest] of unread.entries()) reservations.set(digest, found[at] ?? reservationLevels.absent);
  }
}
