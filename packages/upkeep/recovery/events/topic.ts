import type { Mark } from '@tradewind/event-store/continuity/checkpoint.ts';
import { isEventOf } from '@tradewind/event-store/continuity/compare.ts';
import { findEmptiedUntil } from '@tradewind/event-store/horizon.ts';
import { logErrors, type Log, type LogRecord, type PartitionEnds } from '@tradewind/log/port.ts';
import { isRaiseNotice } from '@tradewind/log/raise-notice.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { OpenService, StoringService } from '../run.ts';

const PAGE = 500;

interface Skipped {
  /** Leaves out older events, which a store lacks only if they have expired. */
  expiredBefore?: number;
  /** Leaves out the records before these. */
  marks?: Mark[] | undefined;
}

/** Reads a service's own events from one partition of its topic, up to the end that it had when it was opened. */
export class PartitionReader {
  /** The events that have been read, and that the recovery has not yet stored or skipped. */
  readonly events: Envelope[] = [];
  readonly ends: PartitionEnds;
  /** The offset up to which the store is known to have all events, and the first offset that is read. */
  readonly known: number;
  readonly start: number;
  readonly #log: Log;
  readonly #service: string;
  readonly #expiredBefore: number;
  #next: number;

  constructor(log: Log, service: string, ends: PartitionEnds, { expiredBefore = 0, marks = [] }: Skipped) {
    this.#expiredBefore = expiredBefore;
    this.#log = log;
    this.#service = service;
    this.ends = ends;
    this.known = marks.find(({ partition }) => partition === ends.partition)?.offset ?? -1;
    this.#next = this.start = Math.max(ends.first, this.known);
  }

  get hasMore(): boolean {
    return this.#next < this.ends.next;
  }

  /** The number of records that have been read. */
  get done(): number {
    return Math.min(this.#next, this.ends.next) - this.start;
  }

  /** Reads the next page, unless more than half a page of events is still buffered. */
  async fill(): Promise<void> {
    if (!this.hasMore || this.events.length > PAGE / 2) return;
    const page = await this.#read(this.#next, Math.min(PAGE, this.ends.next - this.#next));
    this.#next = (page.at(-1)?.offset ?? this.ends.next) + 1;
    this.events.push(
      ...page
        .map(({ envelope }) => envelope)
        .filter((event) => isEventOf(this.#service, event) && !(Date.parse(event.time) < this.#expiredBefore)),
    );
  }

  /**
   * Returns the time of the oldest record that the partition still has; undefined if it has none. That is the earlier
   * of event time and append time, since a republished event is much older than its record. It is 0 if a raise has
   * published the whole history again.
   */
  async beginsAt(): Promise<number | undefined> {
    const record = await this.oldest();
    if (record && isRaiseNotice(record)) return 0;
    return record && Math.min(record.at, Date.parse(record.envelope.time) || Infinity);
  }

  async oldest(): Promise<LogRecord | undefined> {
    const { first, next } = this.ends;
    return first < next ? (await this.#read(first, 1))[0] : undefined;
  }

  #read(from: number, limit: number): Promise<LogRecord[]> {
    return this.#log.read(topicOf(this.#service), this.ends.partition, from, limit);
  }
}

/** Opens the partitions of a service's topic. A topic that is lost has none. */
export async function openTopic({ name, ports }: OpenService, skipped: Skipped = {}): Promise<PartitionReader[]> {
  const log = ports.log ?? refuseDeclaration(`the recovery needs the log of ${name}`);
  try {
    return (await log.ends(topicOf(name))).map((ends) => new PartitionReader(log, name, ends, skipped));
  } catch (error) {
    if (logErrors.is(error, 'topic-unknown')) return [];
    throw error;
  }
}

/**
 * Returns the time from which the log has all that a service has published; Infinity if it has nothing. It uses the
 * records' append times, not the events' times: a topic that a recovery has refilled has only what the store still had.
 */
export async function findCompleteFrom(service: StoringService): Promise<number> {
  const partitions = await openTopic(service);
  const times = await Promise.all(
    partitions.map(
      async (each) =>
        (await each.oldest())?.at ?? (each.ends.first > 0 ? findEmptiedUntil(service.store, each.ends) : undefined),
    ),
  );
  const cut = times.filter((_, at) => (partitions[at]?.ends.first ?? 0) > 0);
  return Math.max(Math.min(...times.map((time) => time ?? Infinity)), ...cut.map((time) => time ?? Infinity));
}
