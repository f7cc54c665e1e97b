import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import type { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { Personal } from '../../privacy/personal-data.ts';
import { isHistory } from '../../retention/history.ts';
import { toEntryChanges } from '../appending/terms.ts';
import type { View } from '../declared-view.ts';
import type { FindRecord } from '../durations.ts';
import { viewErrors } from '../errors.ts';
import { BatchRows } from '../fold/batch-rows.ts';
import { foldIntents, intentOf, keysOfIntent, type Folded, type Intent, type Known } from '../fold/changes.ts';
import { allTermsOf } from '../indexes/entries.ts';
import { totalChangesOf } from '../indexes/totals.ts';
import { bytesOfRows, partitionName, type Changes, type Position, type Target, type ViewStore } from '../store/port.ts';
import type { CheckTenants } from './deleted-tenants.ts';
import { foldSealed } from './fold-sealed.ts';
import { concealKept, withOvertakers } from './kept-events.ts';
import { Lookahead, type FoldedAhead } from './lookahead.ts';
import { checksAll, WriterMemory, type Names } from './memory.ts';

/** The most attempts to commit a batch whose rows other processes keep changing. */
const MAX_ATTEMPTS = 20;

/** The most index terms in a commit of several rows. With many long texts, a commit would outlast its timeout each time. */
export const MAX_TERMS = 20_000;

/** A batch has so many terms, or such large rows, that it must be committed in several parts. */
class TooLarge extends Error {}

type TopicPartition = Pick<Position, 'topic' | 'partition'>;

type LeavesOut = (record: LogRecord) => boolean;
type Committed = Partial<Pick<Folded, 'rows' | 'streams' | 'kept' | 'entries'>>;
type Written = Pick<Folded, 'count' | 'error'>;

interface Batch {
  records: LogRecord[];
  intents: (Intent | undefined)[];
  /** The keys that the batch changes. */
  keys: string[];
  /** What must be loaded to fold the batch. */
  wanted: Names;
}

/** The dependencies that all writers of a view share in one process. */
export interface WriterParts {
  checkTenants?: CheckTenants | undefined;
  view: Pick<View, 'name' | 'storedAs' | 'version' | 'by' | 'indexes' | 'fold'>;
  store: Pick<ViewStore, 'load' | 'loadKept' | 'commit' | 'positions'>;
  /** Batches that touch the same row take turns, so that only other processes cause conflicts. */
  turns: KeyedQueue;
  /** Encrypts and decrypts the personal fields of rows, if they have any. */
  personal?: Pick<Personal, 'rows' | 'openAll' | 'sealAll'> | undefined;
  /** Called after each commit of records. */
  onFolded: ((folded: Folded, findRecord: FindRecord) => void) | undefined;
}

/**
 * Folds records into one generation. Each commit checks that the stored log offsets are still those that this writer
 * last saw, so a writer that another has overtaken changes nothing. Its methods then throw CodedError `view-overtaken`.
 * After any error, open a new writer.
 */
export class GenerationWriter {
  readonly #parts: WriterParts;
  readonly #target: Target;
  readonly #positions: Map<string, number>;
  readonly #memory: WriterMemory | undefined;
  readonly #lookahead = new Lookahead<Batch>();
  #hasSplit = false;

  static async open(parts: WriterParts, target: Target): Promise<GenerationWriter> {
    return new GenerationWriter(parts, target, await parts.store.positions(target.generation));
  }

  private constructor(parts: WriterParts, target: Target, positions: Position[]) {
    this.#parts = parts;
    this.#target = target;
    // A fold of personal data may create keys, so it must not run on a guess.
    this.#memory = target.isLive && !parts.personal ? new WriterMemory() : undefined;
    this.#positions = new Map(positions.map((each) => [partitionName(each), each.next]));
  }

  /** Whether a batch has been too large for one commit. */
  get hasSplit(): boolean {
    return this.#hasSplit;
  }

  /** Returns the next offset to fold in a partition. */
  positionOf(place: TopicPartition): number {
    return this.#positions.get(partitionName(place)) ?? 0;
  }

  /**
   * Takes one partition's position from a writer that was just opened. This writer's other positions may be newer, since
   * their commits go on meanwhile.
   * @returns undefined if that writer is for another generation
   */
  learnFrom(opened: GenerationWriter, place: TopicPartition): GenerationWriter | undefined {
    if (opened.#target.generation !== this.#target.generation) return undefined;
    this.#positions.set(partitionName(place), opened.positionOf(place));
    return this;
  }

  /**
   * Commits the records up to the first that cannot be folded. A record below its partition's stored offset, such as a
   * redriven one, does not move that offset.
   * @param leavesOut selects records that are not folded, and only advance the offset.
   */
  async write(records: LogRecord[], leavesOut?: LeavesOut): Promise<Written> {
    try {
      return await this.#writeAtOnce(records, leavesOut);
    } catch (error) {
      if (!(error instanceof TooLarge)) throw error;
    }
    this.#hasSplit = true;
    const half = Math.ceil(records.length / 2);
    const first = await this.write(records.slice(0, half), leavesOut);
    if (first.count < half) return first;
    const second = await this.write(records.slice(half), leavesOut);
    return { ...second, count: half + second.count };
  }

  /**
   * Folds the records of the next `write` while an earlier one commits. It stores nothing, and is only for a generation's sole writer.
   * @param earlier the running write, if there is one.
   */
  async foldAhead(records: LogRecord[], earlier: Promise<unknown> | undefined): Promise<void> {
    // A fold of personal data may create keys, so it must not run on a guess.
    if (this.#parts.personal) return;
    const batch = this.#toBatch(records);
    if (!this.#lookahead.isOpen) await earlier;
    const fold = async (known: Known) => foldIntents(batch.intents, await this.#withOvertakers(batch, known));
    try {
      await this.#lookahead.fold(batch, () => this.#load(batch, batch.wanted), fold);
    } catch (error) {
      if (!(error instanceof TooLarge)) throw error;
    }
  }

  #toBatch(records: LogRecord[], leavesOut?: LeavesOut): Batch {
    const { fold } = this.#parts.view;
    const intents = records.map((record) => (leavesOut?.(record) ? undefined : intentOf(fold, record)));
    const names = namesOf(intents);
    return {
      records,
      intents,
      keys: names.keys,
      wanted: fold.appendsTo === undefined ? names : { ...names, keys: [] },
    };
  }

  #writeAtOnce(records: LogRecord[], leavesOut: LeavesOut | undefined): Promise<Written> {
    const { view, turns, personal } = this.#parts;
    const ahead = leavesOut && records.some(leavesOut) ? undefined : this.#lookahead.take(records);
    const batch = ahead?.batch ?? this.#toBatch(records, leavesOut);
    const { intents, wanted } = batch;
    return turns.run(batch.keys, async () => {
      const early = ahead ? await this.#writeFoldedAhead(ahead) : await this.#writeOnGuess(batch);
      if (early) return early;
      for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
        const stored = await this.#withOvertakers(batch, await this.#load(batch, wanted));
        const folded = personal ? await foldSealed(intents, stored, view.fold, personal) : foldIntents(intents, stored);
        if (folded.count === 0 || (await this.#commitFolded(batch, stored, folded))) return folded;
      }
      throw viewErrors.error('view-overtaken', `other processes keep changing the same rows of ${view.name}`);
    });
  }

  /**
   * Commits records as `write` does, but all of them.
   * @throws the error of a record that cannot be folded
   */
  async writeAll(records: LogRecord[], leavesOut?: LeavesOut): Promise<void> {
    const { count, error } = await this.write(records, leavesOut);
    if (count < records.length) throw error;
  }

  /** Deletes rows by their scoped keys, in a generation that is not live. */
  async remove(keys: string[]): Promise<void> {
    if (!(await this.#commit([], await this.#toRemoval(keys)))) throw viewErrors.error('view-overtaken');
  }

  async #toRemoval(keys: string[]): Promise<Committed> {
    const { view, store } = this.#parts;
    if (view.fold.appendsTo !== undefined) return { entries: { cleared: keys, added: [] } };
    const rows = new BatchRows(await store.load(this.#target.generation, { keys, streams: [] }), false);
    for (const key of keys) rows.remove(key);
    return rows.toChanges();
  }

  /** Moves a position without folding anything. */
  async skipTo(position: Position): Promise<void> {
    await this.#commit([position], {});
  }

  async #load({ records }: Batch, names: Names): Promise<Known> {
    const maxBytes = records.length > 1 && names.keys.length > 1 ? PAGE_BYTES : undefined;
    const known = await this.#parts.store.load(this.#target.generation, names, maxBytes);
    if (maxBytes !== undefined && bytesOfRows(known.rows.values()) >= maxBytes) throw new TooLarge();
    return known;
  }

  #withOvertakers({ intents }: Batch, known: Known): Promise<Known> {
    return withOvertakers(this.#parts, this.#target.generation, intents, known);
  }

  /** @returns undefined if the commit was refused */
  async #writeFoldedAhead({ batch, known, folded }: FoldedAhead<Batch>): Promise<Folded | undefined> {
    try {
      return (await this.#commitFolded(batch, known, folded)) ? folded : undefined;
    } finally {
      this.#lookahead.end();
    }
  }

  /** @returns undefined if nothing was committed, since there is no guess, or it was wrong */
  async #writeOnGuess(batch: Batch): Promise<Folded | undefined> {
    const memory = this.#memory;
    const guess = memory?.guess(batch.intents, batch.wanted);
    if (!memory || !guess) return undefined;
    const { assumed, missing } = guess;
    const joined = missing ? join(guess.known, await this.#load(batch, missing)) : guess.known;
    const known = joined.kept?.size ? await this.#withOvertakers(batch, joined) : joined;
    const folded = foldIntents(batch.intents, known);
    const isRight = folded.count > 0 && checksAll(assumed, folded) && (await this.#commitFolded(batch, known, folded));
    memory.judge(isRight);
    return isRight ? folded : undefined;
  }

  async #commitFolded({ records, intents, wanted }: Batch, before: Known, folded: Folded): Promise<boolean> {
    const reached = positionsAfter(records.slice(0, folded.count));
    if (this.#parts.checkTenants) await this.#parts.checkTenants(records);
    if (!(await this.#commit(reached, folded))) return false;
    this.#memory?.keep(wanted, before, folded);
    this.#parts.onFolded?.(folded, (key) => records.findLast((_, at) => intents[at]?.step?.key === key));
    return true;
  }

  /**
   * Commits a folded batch.
   * @returns false if a row, a stream or a key's kept events have changed since it was loaded
   */
  async #commit(reached: Position[], committed: Committed): Promise<boolean> {
    const { view, store } = this.#parts;
    const changes = this.#toChanges(reached, committed);
    if (committed.kept?.length) changes.kept = await concealKept(this.#parts, committed.kept);
    if (changes.rows.length > 1 && changes.rows.reduce((sum, { terms }) => sum + terms.length, 0) > MAX_TERMS)
      throw new TooLarge();
    const result = await store.commit({ view: view.storedAs, version: view.version, ...this.#target }, changes);
    if (result === 'conflict') return false;
    if (result !== 'committed')
      throw viewErrors.error('view-overtaken', `generation ${this.#target.generation}: ${result}`);
    for (const each of changes.positions) this.#positions.set(partitionName(each), each.next);
    this.#lookahead.noteCommit(committed);
    return true;
  }

  #toChanges(reached: Position[], { rows = [], streams = [], entries }: Committed): Changes {
    const { view } = this.#parts;
    return {
      positions: reached.map(({ topic, partition, next }) => {
        const from = this.positionOf({ topic, partition });
        return { topic, partition, from, next: Math.max(from, next) };
      }),
      streams,
      rows: rows.map((each) => ({ ...each, terms: each.after === undefined ? [] : allTermsOf(each.after, view) })),
      totals: totalChangesOf(rows, view.indexes.totals),
      kept: [],
      entries: entries && toEntryChanges(view.fold.appendsTo ?? '', entries),
    };
  }
}

function join(one: Known, other: Known): Known {
  return {
    rows: new Map([...one.rows, ...other.rows]),
    streams: new Map([...one.streams, ...other.streams]),
    kept: new Map([...(one.kept ?? []), ...(other.kept ?? [])]),
  };
}

function namesOf(intents: (Intent | undefined)[]): Names {
  const keys = new Set<string>();
  const streams = new Set<string>();
  for (const intent of intents) {
    if (!intent) continue;
    for (const key of keysOfIntent(intent)) keys.add(key);
    streams.add(intent.stream);
    intent.expired?.streams.forEach((stream) => streams.add(stream));
  }
  return { keys: [...keys], streams: [...streams] };
}

/** Returns the position after the last of these records in each partition. */
function positionsAfter(records: LogRecord[]): Position[] {
  const lasts = new Map<string, Map<number, number>>();
  for (const record of records)
    if (!isHistory(record))
      lasts.getOrInsertComputed(record.topic, () => new Map()).set(record.partition, record.offset + 1);
  return [...lasts].flatMap(([topic, own]) => [...own].map(([partition, next]) => ({ topic, partition, next })));
}
