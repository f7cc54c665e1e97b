import { createHash } from 'node:crypto';
import { Batch, isFullPage } from '@tradewind/chassis/bytes/page.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { DeadLetter, Tasks } from '@tradewind/tasks/port.ts';
import { toDetail } from '../engine-events.ts';
import type { ArchivedLetter } from './schemas.ts';

/** The levels with archived dead letters. The ledger reads only those that operators have archived. */
const ARCHIVES = {
  byHand: new TypedLevels<ArchivedLetter | undefined>('archivedLetter', undefined),
  superseded: new TypedLevels<ArchivedLetter | undefined>('supersededLetter', undefined),
};

/** The most dead letters of one commit. */
const BATCH_SIZE = 50;
/** The most dead letters of a queue that are read at a time, oldest first. */
export const MAX_READ = 10_000;
/** A level's name counts down from this time, so that the newest dead letter is listed first. */
const END_OF_TIME = 10 ** 14 - 1;

type Queues = Required<Pick<Tasks, 'deadLetters' | 'discard'>>;

export interface Archiving {
  /** The letter need not have its data, which the archive reads itself. */
  letter: DeadLetter;
  by: string;
  reason: string;
}

/** Keeps archived dead letters as levels of their service's event store. Their personal values stay sealed. */
export class Archive {
  readonly #store: EventStore;
  readonly #tasks: Queues;
  readonly #runtime: ServiceRuntime;

  constructor(store: EventStore, tasks: Queues, runtime: ServiceRuntime) {
    this.#store = store;
    this.#tasks = tasks;
    this.#runtime = runtime;
  }

  /**
   * Records dead letters, and then takes them out of their queue, so that a crash loses none.
   * @param onRecorded is called between the two, for each batch.
   * @returns how many have left the queue
   */
  async add(
    kind: keyof typeof ARCHIVES,
    queue: string,
    all: Archiving[],
    onRecorded?: (letters: DeadLetter[]) => Promise<void>,
  ): Promise<number> {
    const at = new Date(this.#runtime.clock.now()).toISOString();
    const waiting = new Map(all.map((each) => [each.letter.id, each]));
    const recorded: string[] = [];
    while (waiting.size > 0) {
      const batch = await this.#takeBatch(queue, waiting);
      if (batch.length === 0) break;
      const records = new Map(batch.map((each) => [keyOf(queue, each.letter), toRecord(queue, each, at)]));
      const keys = [...records.keys()];
      while (keys.length > 0) await this.#write(kind, keys.splice(0, BATCH_SIZE), records);
      const letters = batch.map(({ letter }) => letter);
      await onRecorded?.(letters);
      for (const { id } of letters) recorded.push(id);
    }
    return recorded.length === 0 ? 0 : this.#tasks.discard(queue, recorded);
  }

  /** Lists archived dead letters, the one that died last first. `next` is the key after which the list goes on. */
  async list(limit: number, after = ''): Promise<{ letters: ArchivedLetter[]; next?: string | undefined }> {
    const lists = await Promise.all(Object.values(ARCHIVES).map((each) => each.list(this.#store, after, limit + 1)));
    // Behind the end of a list that was cut off, letters of that list would be missing.
    const [end] = lists.flatMap((each) => (isFullPage(each, limit + 1) && each.at(-1)?.key) || []).sort();
    const found = lists.flat().filter(({ key }) => end === undefined || key <= end);
    const page = found.sort((a, b) => (a.key < b.key ? -1 : 1)).slice(0, limit);
    const hasMore = end !== undefined || found.length > limit;
    return { letters: page.map(({ data }) => data), next: hasMore ? page.at(-1)?.key : undefined };
  }

  /** Reads as many of the waiting letters as fill a batch, with their data, and takes them out of `waiting`. */
  async #takeBatch(queue: string, waiting: Map<string, Archiving>): Promise<Archiving[]> {
    const batch = new Batch<Archiving>(waiting.size);
    await this.#tasks.deadLetters(queue, MAX_READ, (letter) => {
      const wanted = waiting.get(letter.id);
      if (wanted) batch.add({ ...wanted, letter });
      waiting.delete(letter.id);
      return batch.isFull ? 'end' : 'skip';
    });
    return batch.take();
  }

  /** A dead letter that is on record already, as after a crash, keeps its first record. */
  async #write(kind: keyof typeof ARCHIVES, keys: string[], records: Map<string, ArchivedLetter>): Promise<void> {
    await retryOnConflict(this.#runtime, async () => {
      const known = await ARCHIVES[kind].readAll(this.#store, keys);
      const levels = keys.flatMap((key, at) =>
        known[at]?.data ? [] : ARCHIVES[kind].toChange(0, records.get(key), key),
      );
      if (levels.length > 0) await this.#store.append([], { levels });
    });
  }
}

/** Lists the ids of the commands that operators have archived. */
export async function listArchivedByHand(store: Pick<EventStore, 'listLevels'>): Promise<string[]> {
  const ids: string[] = [];
  for await (const page of ARCHIVES.byHand.pages(store))
    ids.push(...page.map(({ data }) => String(asRecord(data.envelope)['id'])));
  return ids;
}

function keyOf(queue: string, { id, at }: DeadLetter): string {
  const digest = createHash('sha256').update(`${queue} ${id}`).digest('hex').slice(0, 16);
  return `${String(END_OF_TIME - Math.floor(at)).padStart(14, '0')}${digest}`;
}

function toRecord(queue: string, { letter, by, reason }: Archiving, at: string): ArchivedLetter {
  const { id, attempts, envelope } = letter;
  const diedAt = new Date(letter.at).toISOString();
  return {
    queue,
    id,
    error: toDetail(letter.reason),
    attempts,
    diedAt,
    archived: { by, reason, at },
    envelope: toStorable(envelope),
  };
}

/** A message may be dead because it has characters that no store takes. Those are replaced. */
function toStorable(message: unknown): unknown {
  const escapes = /\\(?:(u0000|ud[89a-f][0-9a-f]{2})|.)/g;
  return JSON.parse(JSON.stringify(message).replaceAll(escapes, (escape, refused) => (refused ? '\uFFFD' : escape)));
}
