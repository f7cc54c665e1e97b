import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { LevelChange } from '@tradewind/event-store/port.ts';
import type { PartContext } from '../../parts/part.ts';
import type { Review } from '../../parts/recovery.ts';
import { computableValuesOf, toText, valuesOf, ValueTaken, type ByField, type UniqueRules } from '../rule.ts';
import { Follower } from './follower.ts';
import { digestsIn, holdingLevels } from './levels.ts';
import { Reservations } from './reservations.ts';
import { describeDuplicate } from './reserve-stored.ts';
import { withoutFields, type Fold } from './stored-values.ts';

type State = VersionedState<unknown>;

/** Keeps the unique values of one kind of aggregate in one process. */
export class UniqueValues {
  readonly #rules: UniqueRules;
  readonly #reservations: Reservations;
  readonly #follower: Follower;

  constructor(rules: UniqueRules, fold: Fold, context: PartContext) {
    this.#rules = rules;
    this.#reservations = new Reservations(rules, fold, context);
    this.#follower = new Follower(this.#reservations, context);
  }

  /**
   * Returns the changes to commit with the events that lead from one state to the next. Only a new value can be refused,
   * so duplicates from before the rule go on working.
   * @throws ValueTaken
   */
  async reserve(before: State, { stream, version, state }: State): Promise<LevelChange[]> {
    if (version === before.version) return [];
    const reservations = this.#reservations;
    const had = before.version > 0 ? computableValuesOf(this.#rules, before.state) : {};
    const values = valuesOf(this.#rules, state);
    const unchanged = Object.keys(values).filter((field) => values[field] === had[field]);
    const gained = await reservations.digests.of(stream, withoutFields(values, unchanged));
    if (Object.keys(gained).length > 0) await this.#follower.ensureRecent();
    const { stored, kept } = await this.#keep(before, unchanged);
    const reading = { stream, version, rule: reservations.rule, digests: { ...kept, ...gained }, erased: [], stored };
    const { levels, duplicates } = await reservations.plan([reading], Object.values(gained));
    const taken = duplicates.find(({ field, streams }) => field in gained && streams.includes(stream));
    if (taken) throw new ValueTaken(this.#rules.name, taken.field);
    return levels;
  }

  /**
   * Finds the stream that has a value. A reservation only says where to look, so the values of its streams are computed again.
   * @param like any stream of the tenant to look in.
   */
  async find(like: string, field: string, value: unknown): Promise<string | undefined> {
    const text = toText(value);
    if (text === undefined) return undefined;
    await this.#follower.ensureRecent();
    const { [field]: digest = '' } = await this.#reservations.digests.of(like, { [field]: text });
    return this.#reservations.findHolder(field, digest);
  }

  /** Reserves the values of the stored aggregates, and only then lets commands in. */
  async start(consume: () => Promise<Stoppable[]>): Promise<Stoppable[]> {
    await this.#follower.catchUp({ reviews: true });
    return [...(await consume()), this.#follower.follow()];
  }

  /** Reserves the values of recovered aggregates. The log may have lost the event that freed a value, and kept its next reservation. */
  async review({ dryRun, disagrees }: Review): Promise<void> {
    if (dryRun) return;
    for (const each of await this.#follower.catchUp()) disagrees(each.streams.join(' '), `${describeDuplicate(each)}.`);
  }

  /** Reads the digests of the values that stay. The state cannot give them, since it does not show which are erased. */
  async #keep({ stream, version }: State, fields: string[]) {
    const reservations = this.#reservations;
    const [stored = holdingLevels.absent] = version > 0 ? await reservations.holdings([stream]) : [];
    if (fields.length === 0) return { stored, kept: {} };
    const held =
      digestsIn(stored.data, reservations.rule, version) ?? (await reservations.read([stream]))[0]?.digests ?? {};
    const kept: ByField = Object.fromEntries(Object.entries(held).filter(([field]) => fields.includes(field)));
    return { stored, kept };
  }
}
