import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import { FAILED, type Row } from './interleavings.ts';

/** The stored and the recomputed row for one key of a view. */
export interface RowState {
  /** The sequence number of the check that wrote this state. */
  round: number;
  /** The row as the view had stored it at the last check. A continued check folds the new events onto it. */
  start?: Row;
  stored: Row;
  /** The row as recomputed from the log, up to the offsets that the view has stored, one partition after the other. */
  folded: Row;
  /** The event on which that fold failed, and why. */
  failure?: string;
  /** Set if that fold has met an event while there was no row, which has made none. */
  foundNoRow?: true | undefined;
  /** Set if the log has a record for this row that the view has not reached yet. */
  lags?: true;
  /** Set if a record for this row has a parked key, so the view may or may not have folded it. */
  parked?: true;
  /** The time of the newest record that the view has folded for this row, and whether that is the notice of its expiry. */
  newest?: { time: string; isNotice: boolean };
}

const SHOWN = 200;

export function differs({ stored, folded, parked }: RowState): boolean {
  return !parked && stored !== folded;
}

/** Whether only the events of a row can tell if it is right. The view and the fold may both have missed one of them. */
export function needsEvents(row: RowState): boolean {
  return differs(row) || (row.foundNoRow === true && row.stored !== null && !row.parked);
}

export function describeMissed(stored: Row, { missed, maker }: { missed: Envelope; maker: Envelope }): string {
  const has = stored === null ? 'there is no row' : `the row is ${stored.slice(0, SHOWN)}`;
  return `${has}, and lacks ${missed.type} of ${missed.subject}: that was read before the older ${maker.type}, which makes the row`;
}

export function describe({ stored, folded, failure }: RowState): string {
  const has = stored === null ? 'there is no row' : `the row is ${stored.slice(0, SHOWN)}`;
  if (folded === FAILED) return `${has}, but the fold of the log fails on ${failure}`;
  return `${has}, but the log gives ${folded?.slice(0, SHOWN) ?? 'none'}`;
}

export function describeFailure({ type, subject, streamversion }: Envelope, error: unknown): string {
  const position = streamversion === undefined ? '' : ` at position ${streamversion}`;
  const cause = messageErrors.is(error, 'message-from-the-future')
    ? 'its version is newer than this code knows'
    : errorMessage(error).slice(0, SHOWN);
  return `${type}${position} of ${subject}: ${cause}`;
}
