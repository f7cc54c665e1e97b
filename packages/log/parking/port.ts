import type { Envelope, Principal } from '@tradewind/messages/envelope.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';
import type { LogRecord } from '../port.ts';

/**
 * Where a consumer group puts records that it cannot handle, so that its partitions go on. It lives in the consumer's
 * own database. Once a record is parked, later records of its key wait behind it, in order.
 * Every method may throw CodedError `parking-unavailable` (canRetry).
 */
export interface ParkingLot {
  /** Returns the group's parking state, which a member must load before it handles records. */
  standing(group: string): Promise<ParkingStatus>;

  /**
   * Parks a record: always if it failed, otherwise only while its key is parked. Durable once it resolves, and idempotent by
   * topic, partition and offset.
   * @returns the state of the record now; `free` if it may be handled.
   */
  park(group: string, arrival: ParkRequest): Promise<ParkResult>;

  /**
   * Requests that the records of a key, or of all keys, are handled again.
   * @param by who asks for the redrive. Events that result from it name this principal.
   * @returns how many records.
   */
  redrive(group: string, key?: string, by?: Principal): Promise<number>;

  /**
   * Claims, for `ttlMs`, the oldest record of each key that awaits a redrive, unless another holder has claimed it.
   * Claims only avoid double work: if a holder outlives its claim, a record may be handled twice.
   */
  claim(group: string, holder: string, options: { ttlMs: number; limit: number }): Promise<ParkedRecord[]>;

  /** Removes a handled record. Its key is free when none is left. */
  markHandled(group: string, id: string): Promise<void>;

  /** Keeps a record that failed again, with the new reason. Its key waits for another redrive. */
  fail(group: string, id: string, failure: HandlingFailure): Promise<void>;

  /**
   * Gives up a record permanently; it stays stored as evidence. Later records of its key still wait for a redrive. If
   * there are none, the key is no longer parked.
   * @throws CodedError `parked-unknown` where none is parked under that id
   */
  drop(group: string, id: string, drop: DropDetails): Promise<ParkedRecord>;

  /** Lists a group's records, oldest first. */
  list(group: string, filter: { key?: string; state?: ParkedRecord['state']; limit: number }): Promise<ParkedRecord[]>;

  find(group: string, id: string): Promise<ParkedRecord | undefined>;

  /** All parked or dropped records, which a replay of the log has to leave out. */
  aside(group: string): Promise<ExcludedRecord[]>;

  /**
   * Changes the partition and offset of a parked or dropped record, after a recovery has republished events to the log.
   * No other record of the group may have that position. A negative offset says that the log no longer has the record.
   */
  relocate(group: string, id: string, to: Omit<RecordLocation, 'topic'>): Promise<void>;

  /** Changes `reads` of a group's standing. An adapter may lack the method. */
  changeReads?(group: string, change: { add?: string[]; remove?: string[] }): Promise<void>;

  close(): Promise<void>;
}

export interface RecordLocation {
  topic: string;
  partition: number;
  offset: number;
}

export interface ExcludedRecord extends RecordLocation {
  key: string;
  state: 'parked' | 'dropped';
}

export interface ParkingStatus {
  /** Keys with parked records. */
  keys: string[];
  dropped: RecordLocation[];
  /** The number of parked records. */
  records: number;
  /** Whether a redrive was requested. */
  wanted: boolean;
  /** The number of records that were redriven successfully so far. */
  departed: number;
  /** The oldest record of each key that awaits no redrive, if that record has failed itself. */
  failed?: FailedRecord[];
  /** The types of events that processes of the group have said they read, without their versions. */
  reads?: string[];
}

export type FailedRecord = Pick<ParkedRecord, 'id' | 'key' | 'code' | keyof RecordLocation>;

export interface ParkRequest {
  record: LogRecord;
  key: string;
  /** Why the record failed; absent if it was not tried because its key is parked. */
  failure?: HandlingFailure;
  /** When the record is parked, in epoch milliseconds. */
  at: number;
}

export interface HandlingFailure {
  code: string;
  /** The error's message and stack, cut to a maximum length. */
  reason: string;
  /** How often the record was tried. */
  attempts: number;
  /** The times of the first and the last attempt, in epoch milliseconds. */
  firstAt: number;
  lastAt: number;
}

export type ParkResult = 'parked' | 'dropped' | 'free';

export interface DropDetails {
  by: string;
  reason: string;
  /** When the record was dropped, in epoch milliseconds. */
  at: number;
}

export interface ParkedRecord extends RecordLocation, HandlingFailure {
  /** The record's id. Ids ascend in the order of parking. */
  id: string;
  key: string;
  envelope: Envelope;
  /** When the log appended the record, in epoch milliseconds. */
  takenAt: number;
  state: 'parked' | 'dropped';
  dropped?: DropDetails;
  /** On a claimed record: who asked for the redrive, if that is known. */
  redrivenBy?: Principal;
}

/** Code of a record that was not tried, because it waits behind another of its key. */
export const WAITS_BEHIND = 'waits-behind';

/** Code of a record that a recovery has parked, since only a person can tell whether to handle it. No release retries it. */
export const AWAITS_PERSON = 'awaits-person';

/** Builds the failure of a record that is parked untried, because it waits behind another. */
export function waitsBehind(at: number): HandlingFailure {
  const reason = 'it waits behind an earlier record of its key';
  return { code: WAITS_BEHIND, reason, attempts: 0, firstAt: at, lastAt: at };
}

export const parkingErrors = errorCatalogue('log/parking', {
  'parking-unavailable': { title: 'The parking lot does not answer', canRetry: true },
  'parking-full': { title: 'Too many keys are parked, which points to a general failure', canRetry: true },
  'parked-unknown': { title: 'No record is parked under that id', canRetry: false },
});
