import type { Clock } from '@tradewind/chassis/clock.ts';
import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { hideTexts, withoutTexts } from '@tradewind/chassis/private-texts.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import type { Registry } from 'prom-client';
import { handleByKey } from '../handle-by-key.ts';
import type { LogRecord } from '../port.ts';
import { isUnreadable, refuseUnreadable } from '../unreadable.ts';
import { decideRedelivery, dispositionOf, type RecordRetryPolicy } from './redelivery.ts';
import { ParkingCache, recordName } from './parking-cache.ts';
import { parkingMetrics, type ParkingMetrics } from './metrics.ts';
import {
  WAITS_BEHIND,
  parkingErrors,
  type HandlingFailure,
  type ParkingLot,
  type ParkingStatus,
  type RecordLocation,
} from './port.ts';
import { ReadTypes, TYPES_FRESH_MS } from './read-types.ts';

export interface ParkingOptions {
  lot: ParkingLot;
  group: string;
  /** Returns the key whose records stay in order. Default: the record's own key. */
  key?: (record: LogRecord) => string;
  clock: Clock;
  logger: Logger;
  metrics: Registry;
  /** How often a record is retried before it is parked. Default: five tries within a second. */
  policy?: RecordRetryPolicy;
  /** Most keys that may be parked. Beyond that, batches are redelivered as if nothing could be parked. Default 10,000. */
  maxKeys?: number;
  /** The events that this process reads. With them, an event of a type that only another release reads is left to that release. */
  events?: ConstructorParameters<typeof ReadTypes>[0];
}

type Handle = (record: LogRecord) => Promise<void> | void;

interface BatchOptions {
  /** How many keys are handled at the same time. */
  width: number;
  cares?: (record: LogRecord) => boolean;
  /** Completes what the handler has only collected so far. It may be called several times for a batch. */
  finish?: (() => Promise<void>) | undefined;
}

const DEFAULT_RETRY_POLICY: RecordRetryPolicy = { attempts: 5, firstDelayMs: 50 };

/**
 * Sits between a subscription and its handler. A record that cannot be handled is parked, and so are later records of its key,
 * so that neither the partition nor other keys wait. Delivery stays at least once: the handler must be idempotent.
 */
export class Parking {
  readonly group: string;
  readonly lot: ParkingLot;
  readonly types: ReadTypes | undefined;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #metrics: ParkingMetrics;
  readonly #key: (record: LogRecord) => string;
  readonly #policy: RecordRetryPolicy;
  readonly #maxKeys: number;
  readonly #cache = new ParkingCache();
  /** Failed attempts by record, over all deliveries to this process. */
  readonly #tries = new Map<string, { attempts: number; firstAt: number }>();
  /** The name of the record that this process has last failed on, by its parked key. */
  readonly #failed = new Map<string, string>();

  constructor({
    lot,
    group,
    key = (record) => record.key,
    clock,
    logger,
    metrics,
    policy = DEFAULT_RETRY_POLICY,
    maxKeys = 10_000,
    events,
  }: ParkingOptions) {
    this.lot = lot;
    this.group = group;
    this.types = events && new ReadTypes(events);
    this.#clock = clock;
    this.#logger = logger;
    this.#metrics = parkingMetrics(metrics);
    this.#key = (record) => key(record).replaceAll('\0', '\uFFFD');
    this.#policy = policy;
    this.#maxKeys = maxKeys;
  }

  /**
   * Handles consecutive records of a partition, different keys concurrently. It rejects only on an outage or a full
   * parking lot: a record that fails is parked.
   */
  async handleBatch(batch: LogRecord[], options: BatchOptions, handle: Handle): Promise<void> {
    const { cares = () => true } = options;
    await this.runBatch(batch, async () => {
      if (!this.canHandleAll(batch)) await this.refreshFor(batch);
      let rest = batch.filter((record) => isUnreadable(record) || cares(record) || this.#isForOthers(record));
      while (rest.length > 0) rest = await this.#handleUpToFailures(rest, options, handle);
    });
  }

  /**
   * A parked record can be redriven at once, by any process. So it is parked only after `finish` has completed those before it.
   * @returns the records that come after such a record in its key, and have not been looked at
   */
  async #handleUpToFailures(records: LogRecord[], options: BatchOptions, handle: Handle): Promise<LogRecord[]> {
    const { width, finish } = options;
    const failed = new Map<string, { record: LogRecord; failure: HandlingFailure }>();
    const rest: LogRecord[] = [];
    await handleByKey(records, { key: this.#key, width }, async (record) => {
      if (failed.size > 0 && failed.has(this.#key(record))) return void rest.push(record);
      if (!this.canHandleAll([record]) && (await this.skipOrPark(record))) return;
      const failure = await this.handleWithRetries(record, handle);
      if (!failure) return;
      if (finish) failed.set(this.#key(record), { record, failure });
      else await this.park(record, failure);
    });
    if (finish) await finish();
    for (const { record, failure } of failed.values()) await this.park(record, failure);
    return rest;
  }

  /** Runs `work` on consecutive records of a partition, after loading what earlier members have parked. */
  async runBatch(batch: LogRecord[], work: () => Promise<void>): Promise<void> {
    if (!this.#cache.continuesAt(batch)) await this.refresh();
    try {
      await work();
      this.#cache.handled(batch);
    } catch (error) {
      this.#cache.failed(batch);
      throw error;
    }
  }

  /** Reads the lot's state if the cached one is too old to judge one of these records. */
  async refreshFor(records: LogRecord[]): Promise<void> {
    if (records.some((record) => this.#needsLookUp(record))) await this.refresh();
  }

  /** Whether none of these records is parked, dropped, unreadable or possibly for another release, by the cached state. */
  canHandleAll(records: LogRecord[]): boolean {
    return (
      !records.some((record) => isUnreadable(record) || this.#needsLookUp(record) || this.#isForOthers(record)) &&
      (this.#cache.isEmpty ||
        records.every((record) => dispositionOf(record, this.#key(record), this.#cache) === 'handle'))
    );
  }

  /**
   * Parks a record if its key is parked.
   * @returns true if the record must not be handled: it is dropped, unreadable or parked.
   */
  async skipOrPark(record: LogRecord): Promise<boolean> {
    if (this.#needsLookUp(record)) await this.refresh();
    const key = this.#key(record);
    switch (dispositionOf(record, key, this.#cache)) {
      case 'skip':
        return true;
      case 'handle':
        if (!isUnreadable(record)) return false;
        await this.#parkUnreadable(record);
        return true;
      case 'behind': {
        const fate = await this.lot.park(this.group, { record, key, at: this.#clock.now() });
        if (fate === 'free') this.#cache.release(key);
        if (fate === 'parked') this.#metrics.parked(this.group, WAITS_BEHIND);
        return fate !== 'free';
      }
    }
  }

  async #parkUnreadable(record: LogRecord): Promise<void> {
    const failure = await this.handleWithRetries(record, refuseUnreadable);
    if (failure) await this.park(record, failure);
  }

  /** Retries within the policy. @returns why the record must be parked, or undefined. @throws outages, which are not the record's fault */
  async handleWithRetries(record: LogRecord, handle: Handle): Promise<HandlingFailure | undefined> {
    const name = recordName(record);
    for (;;) {
      const { attempts, firstAt } = this.#tries.get(name) ?? { attempts: 0, firstAt: this.#clock.now() };
      try {
        if (this.#isForOthers(record)) throw messageErrors.error('message-type-unknown', record.envelope.type);
        await (isUnreadable(record) ? refuseUnreadable(record) : handle(record));
        this.#tries.delete(name);
        return undefined;
      } catch (error) {
        const decision = decideRedelivery(error, attempts + 1, this.#policy);
        if (decision.type === 'give-back') throw error;
        this.#tries.set(name, { attempts: attempts + 1, firstAt });
        this.#logger.warn(
          {
            err: withoutTexts(error, record.envelope.data),
            group: this.group,
            record: name,
            key: this.#key(record),
            attempt: attempts + 1,
            ...messageFields(record.envelope),
          },
          'a record was not handled',
        );
        if (decision.type === 'park') {
          this.#tries.delete(name);
          return {
            code: decision.code,
            reason: decision.reason,
            attempts: attempts + 1,
            firstAt,
            lastAt: this.#clock.now(),
          };
        }
        await this.#clock.sleep(decision.afterMs);
      }
    }
  }

  /**
   * Parks a record that has failed.
   * @throws CodedError `parking-full`
   */
  async park(record: LogRecord, failure: HandlingFailure): Promise<void> {
    const { group } = this;
    const key = this.#key(record);
    if (this.#cache.keys >= this.#maxKeys)
      throw parkingErrors.error('parking-full', `${group} has ${this.#cache.keys} parked keys`);
    const fate = await this.lot.park(group, { record, key, failure, at: this.#clock.now() });
    if (fate !== 'parked') return;
    this.#cache.park(key);
    this.noteFailure({ ...record, key });
    this.#metrics.parked(group, failure.code);
    const { envelope } = record;
    const waitsForRelease = /^message-(from-the-future|type-unknown)$/.test(failure.code);
    this.#logger[waitsForRelease ? 'warn' : 'error'](
      {
        code: failure.code,
        group,
        key,
        record: recordName(record),
        message: envelope.id,
        type: envelope.type,
        attempts: failure.attempts,
        reason: hideTexts(failure.reason, envelope.data),
        ...messageFields(envelope),
      },
      `a record is parked: its key waits for ${waitsForRelease ? 'a process that can read it' : 'a person'}`,
    );
  }

  async refresh(): Promise<ParkingStatus> {
    const askedAt = this.#clock.elapsed();
    const standing = await this.#cache.refresh(() => this.lot.standing(this.group));
    this.#metrics.records(this.group, standing.records);
    for (const key of this.#failed.keys()) if (!this.#cache.parked(key)) this.#failed.delete(key);
    this.types?.learn(standing.reads ?? [], askedAt);
    return standing;
  }

  /** Tells the group which types this process reads. If one of them is new to the others, it waits until they know. */
  async join(): Promise<void> {
    if (!this.types) return;
    const { reads = [] } = await this.refresh();
    await this.declareReads();
    if (reads.length > 0 && this.types.own.some((type) => !reads.includes(type)))
      await this.#clock.sleep(TYPES_FRESH_MS);
  }

  /** Adds the types of this process to those of its group, where they are missing. */
  async declareReads(): Promise<void> {
    const { own = [], ofGroup = [] } = this.types ?? {};
    const add = own.filter((type) => !ofGroup.includes(type));
    if (add.length > 0) await this.lot.changeReads?.(this.group, { add });
  }

  /** Takes the types of this process from those of its group. Other processes that read them add them again. */
  async leave(): Promise<void> {
    if (this.types) await this.lot.changeReads?.(this.group, { remove: this.types.own });
  }

  noteFailure(record: RecordLocation & { key: string }): void {
    this.#failed.set(record.key, recordName(record));
  }

  hasFailedOn(record: RecordLocation & { key: string }): boolean {
    return this.#failed.get(record.key) === recordName(record);
  }

  #isForOthers(record: LogRecord): boolean {
    return this.types?.isForOthers(record) === true;
  }

  #needsLookUp(record: LogRecord): boolean {
    return this.types?.isOutdatedFor(record, this.#clock.elapsed()) === true;
  }
}
