import { partitionName } from '@tradewind/log/group/store.ts';
import type { PartitionEnds } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PartContext } from '../../parts/part.ts';
import { readEnds } from '../../parts/runtime/past-events.ts';
import type { Addressee } from '../runtime/inputs.ts';

const PAGE = 500;
/** The most events of one partition that are remembered. With a longer backlog, all deadlines wait for the group. */
const MAX_EVENTS = 20_000;
/** The most parked records that are looked at. A parking lot takes 10,000 keys. */
const MAX_PARKED = 50_000;

/** An event for one saga. `at` is its stamp, in epoch milliseconds. */
type Found = Addressee & { at: number };

/** What has been read of one partition, from the group's position on. */
interface Tail {
  from: number;
  to: number;
  found: (Found & { offset: number })[];
}

/**
 * Says whether a saga may have an event that is stamped up to a time, and that its group has not handled.
 * @param step counts only the events that may end this step.
 */
export type HasUnread = (id: string, until: number, step?: string) => boolean;

interface Parts {
  context: Pick<PartContext, 'log' | 'lot'>;
  group: string;
  topics: readonly string[];
  sagasOf(envelope: Envelope): Addressee[];
}

/**
 * Finds the sagas with events that their group has yet to handle, in the log or in its parking lot. It reads those records
 * itself, so a partition that is stuck holds back only the sagas that have an event in it.
 */
export class UnreadEvents {
  readonly #parts: Parts;
  readonly #tails = new Map<string, Tail>();
  #parked: { version: string; found: Found[] } = { version: '', found: [] };

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Looks at all that the log has now. Two looks must not overlap. */
  async check(): Promise<HasUnread> {
    const { context, group, topics } = this.#parts;
    const positions = new Map((await context.log.lag(group)).map((each) => [partitionName(each), each.committed]));
    const read = async (topic: string) => {
      const tails: { found: Found[]; isWhole: boolean }[] = [];
      for (const ends of await readEnds(context.log, topic))
        tails.push(await this.#readTail(topic, ends, positions.get(partitionName({ topic, ...ends }))));
      return tails;
    };
    const tails = (await Promise.all(topics.map(read))).flat();
    if (!tails.every(({ isWhole }) => isWhole)) return () => true;
    // A record is parked before the group's position passes it, so the lot is read last.
    const all = [...tails.flatMap(({ found }) => found), ...(await this.#readParked())];
    const bySaga = Map.groupBy(all, ({ id }) => id);
    return (id, until, step) =>
      (bySaga.get(id) ?? []).some(
        ({ at, steps }) => at <= until && (step === undefined || (steps?.includes(step) ?? true)),
      );
  }

  async #readTail(topic: string, { partition, first, next }: PartitionEnds, committed = 0) {
    const tail = this.#tailFrom(partitionName({ topic, partition }), Math.max(first, committed), next);
    while (tail.to < next && tail.found.length < MAX_EVENTS) {
      const records = await this.#parts.context.log.read(topic, partition, tail.to, PAGE);
      for (const { envelope, offset } of records)
        tail.found.push(...this.#findIn(envelope).map((each) => ({ ...each, offset })));
      tail.to = (records.at(-1)?.offset ?? next - 1) + 1;
    }
    return { found: tail.found, isWhole: tail.to >= next };
  }

  /** Keeps what an earlier check has read after the group's position, unless the group or the log has gone back since. */
  #tailFrom(name: string, from: number, next: number): Tail {
    const known = this.#tails.get(name);
    const tail =
      known && known.from <= from && from <= known.to && known.to <= next
        ? { from, to: known.to, found: known.found.filter(({ offset }) => offset >= from) }
        : { from, to: from, found: [] };
    this.#tails.set(name, tail);
    return tail;
  }

  async #readParked(): Promise<Found[]> {
    const { context, group } = this.#parts;
    const { records, departed, dropped } = await context.lot.standing(group);
    const version = [records, departed, dropped.length].join();
    if (version === this.#parked.version) return this.#parked.found;
    const parked = records > 0 ? await context.lot.list(group, { state: 'parked', limit: MAX_PARKED }) : [];
    this.#parked = { version, found: parked.flatMap(({ envelope }) => this.#findIn(envelope)) };
    return this.#parked.found;
  }

  #findIn(envelope: Envelope): Found[] {
    return this.#parts.sagasOf(envelope).map((each) => ({ ...each, at: Date.parse(envelope.time) }));
  }
}
