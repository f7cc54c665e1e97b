import { TypedLevels, type Stored } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore, OutgoingTask } from '@tradewind/event-store/port.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { digest } from '../../commands/runtime/backlog/digest.ts';
import { linkAfter, type LastSent } from './link.ts';

/** The last command that each reaction has sent through a queue for each stream. */
export const lastSentLevels = new TypedLevels<LastSent | undefined>('lastSent', undefined);

/** An event that the relay has derived, or that another program has written, has only its offset. */
export function positionOf({ envelope, offset }: LogRecord): number {
  return envelope.streamversion ?? offset;
}

/** Links each command of one batch to the one before it in its stream. The records of a stream must come one after another. */
export class Chains {
  readonly #group: string;
  readonly #store: Pick<EventStore, 'findLevels' | 'append'> | undefined;
  readonly #stored = new Map<string, Stored<LastSent | undefined>>();
  readonly #last = new Map<string, LastSent>();

  /** Without a store, the first command of each stream follows none. */
  constructor(group: string, store?: Pick<EventStore, 'findLevels' | 'append'>) {
    this.#group = group;
    this.#store = store;
  }

  /** Hands a command to `send` with its link. A command that `send` has failed on gets no successor. */
  async link(record: LogRecord, task: OutgoingTask, send: (linked: OutgoingTask) => unknown): Promise<void> {
    const key = this.#keyOf(record, task);
    const sent = { id: task.envelope.id, position: positionOf(record), time: record.envelope.time };
    const link = linkAfter(this.#last.get(key) ?? (await this.#read(key)), sent);
    await send({ ...task, envelope: { ...task.envelope, ...link } });
    this.#last.set(key, { ...sent, link });
  }

  /**
   * Stores the last command of each stream, unless a later one is stored. If this fails, the batch is read again, and gets the same links.
   * @throws as `append`
   */
  async save(): Promise<void> {
    const levels = [...this.#last].flatMap(([key, last]) => {
      const { revision, data } = this.#stored.get(key) ?? lastSentLevels.absent;
      const isNews = !data || (data.id !== last.id && data.position <= last.position);
      return isNews ? lastSentLevels.toChange(revision, last, key) : [];
    });
    if (levels.length > 0) await this.#store?.append([], { levels });
  }

  async #read(key: string): Promise<LastSent | undefined> {
    const stored = this.#store ? await lastSentLevels.read(this.#store, key) : lastSentLevels.absent;
    this.#stored.set(key, stored);
    return stored.data;
  }

  /** Another queue has no receipts of the earlier commands, and offsets compare only within a partition. */
  #keyOf({ key, partition, envelope }: LogRecord, { routingKey }: OutgoingTask): string {
    const stream = envelope.streamversion === undefined ? partition : envelope.subject;
    return scopedId(envelope.tenant, digest(JSON.stringify([this.#group, routingKey, key, stream])));
  }
}
