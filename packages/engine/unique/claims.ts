import type { LevelChange } from '@tradewind/event-store/port.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';
import { storedNameOf } from '@tradewind/declaration/stored-names.ts';
import { Digests } from './digests.ts';
import {
  claimName,
  differenceOf,
  duplicatesIn,
  holdingName,
  NO_CLAIM,
  NO_HOLDING,
  toChanges,
  type Claim,
  type Duplicate,
  type Holding,
  type Reading,
  type Stored,
} from './levels.ts';
import { ruleIdOf, type UniqueRules } from '@tradewind/declaration/unique/rule.ts';
import { StoredValues, type Fold } from './stored-values.ts';

/** Stored data may have thousands of aggregates with one value, so a claim's streams are loaded a few at a time. */
const RIVALS_AT_ONCE = 10;

/** Reads the holdings, claims and events of one kind of aggregate. */
export class Claims {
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
    return this.#find(streams.map(holdingName), NO_HOLDING);
  }

  /** Computes the values of aggregates from their events. Streams without events are left out. */
  async read(streams: string[]): Promise<Reading[]> {
    if (streams.length === 0) return [];
    // The holdings are read first, so that none is newer than the events that replace it.
    const holdings = await this.holdings(streams);
    const loaded = await this.#context.store.load(streams.map((stream) => ({ stream, after: 0 })));
    const readings = loaded.map(async ({ stream, version, events }, at) => {
      const { values, erased } = this.#values.of(events);
      const digests = await this.digests.of(stream, values);
      return { stream, version, rule: this.rule, digests, erased, stored: holdings[at] ?? NO_HOLDING };
    });
    return (await Promise.all(readings)).filter(({ version }) => version > 0);
  }

  /**
   * Returns the changes that store readings, and the duplicates that would result. A claim only says where to look: an
   * erasure or a process without the rule may have taken its value away. So the aggregates that it lists are read too.
   * @param watched digests to check for duplicates, besides those that the readings claim.
   */
  async plan(given: Reading[], watched: string[]): Promise<{ levels: LevelChange[]; duplicates: Duplicate[] }> {
    const readings = [...given];
    const seen = new Set(given.map(({ stream }) => stream));
    const claims = new Map<string, Stored<Claim>>();
    const rivalsFor = (digest: string) =>
      readings.filter(({ digests }) => Object.values(digests).includes(digest)).length > 1
        ? []
        : (claims.get(digest) ?? NO_CLAIM).data.streams.filter((each) => !seen.has(each)).slice(0, RIVALS_AT_ONCE);
    for (;;) {
      const differences = readings.map(differenceOf);
      const wanted = [...watched, ...differences.flatMap(({ claimed }) => claimed)];
      await this.#addClaims([...wanted, ...differences.flatMap(({ freed }) => freed)], claims);
      const rivals = [...new Set(wanted.flatMap(rivalsFor))];
      if (rivals.length === 0) return { levels: toChanges(readings, claims), duplicates: duplicatesIn(readings) };
      for (const stream of rivals) seen.add(stream);
      readings.push(...(await this.read(rivals)));
    }
  }

  async #addClaims(digests: string[], claims: Map<string, Stored<Claim>>): Promise<void> {
    const unread = [...new Set(digests)].filter((digest) => !claims.has(digest));
    const found = await this.#find(unread.map(claimName), NO_CLAIM);
    for (const [at, digest] of unread.entries()) claims.set(digest, found[at] ?? NO_CLAIM);
  }

  async #find<Data>(names: string[], absent: Stored<Data>): Promise<Stored<Data>[]> {
    const levels = names.length > 0 ? await this.#context.store.findLevels(names) : [];
    const byName = new Map(levels.map((level) => [level.name, level as Stored<Data>]));
    return names.map((name) => byName.get(name) ?? absent);
  }
}
