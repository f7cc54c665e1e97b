import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { FREE_LANE, type ClaimedRow, type NewRow, type Waiting } from '@tradewind/event-store/backlog.ts';
import { unreadableTypeIn } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { DEFAULT_RETRY, type Delivery, type DeliveryOutcome } from '@tradewind/tasks/port.ts';
import { decideSettlement, type AttemptCounts } from '@tradewind/tasks/settlement.ts';
import { toDetail, type BacklogAttributes } from '../../engine-events.ts';
import { isSentOnce } from '../senders.ts';
import { digest } from './digest.ts';
import { findStreamPlace } from './stream-place.ts';
import { toUsualPlace, USUAL_PRIORITY, type Place, type Retry, type WaitsFor } from './turn.ts';

// This file decides what a command's row says.

/** Matches the reasons of failures in the runtime and its servers, which say nothing about a worker's provider. */
const OWN_FAILURE = /^(worker-unavailable|(store|tasks|log)-[a-z-]+|stream-conflict):/;

type Runtime = Pick<ServiceRuntime, 'clock' | 'random'>;

/** What a row keeps of its command's attempts. */
export interface Notes extends AttemptCounts {
  priority: number;
  error?: string | undefined;
  failedAt?: number | undefined;
  /** How long the row has waited for a predecessor that has no row. */
  waitedForEarlierMs?: number;
  /** Set for a command that has failed for good, and whose dead letter the broker has not taken yet. */
  dead?: { reason: string; attempts: number };
}

/** What becomes of a command after a delivery. */
export type Fate = { type: 'done' } | Dead | Wait;

export type Dead = { type: 'dead'; reason: string; attempts: number };

export interface Wait extends Omit<Waiting, 'id'> {
  type: 'wait';
  notes: Notes;
}

/** Commands that have failed have lanes of their own, so that new ones are found at once while those wait for probes. */
function laneOf(priority: number, waitsFor: string): number {
  return 2 * priority + Number(waitsFor === 'retry');
}

export function priorityOf(lane: number): number {
  return Math.floor(lane / 2);
}

export function isRetryLane(lane: number): boolean {
  return lane % 2 === 1;
}

export function waitsForOf({ waitsFor, postponed, reason }: Retry): WaitsFor {
  return waitsFor ?? (postponed ? 'turn' : OWN_FAILURE.test(reason) ? 'server' : 'retry');
}

export function notesOf({ attempt, retriedUncounted }: Pick<Delivery, 'attempt' | 'retriedUncounted'>, place?: Place) {
  return { attempt, retries: attempt - Number(!retriedUncounted), priority: place?.priority ?? USUAL_PRIORITY };
}

export function waitForTurn(notes: Notes, waitMs = 0): Wait {
  return { type: 'wait', lane: laneOf(notes.priority, 'turn'), waitMs, waitsFor: 'turn', notes };
}

/**
 * Applies the rules of a queue to an outcome, so that a row has as many attempts as a message would.
 * @param row is undefined for a command that has come from its queue
 */
export function decideFate(
  outcome: DeliveryOutcome,
  before: Notes,
  { clock, random }: Runtime,
  row?: ClaimedRow,
): Fate {
  const settlement = decideSettlement(outcome, before, DEFAULT_RETRY, random);
  if (settlement.type !== 'again') return settlement;
  const { delayMs: waitMs, attempt, retries, reason } = settlement;
  const [{ postponed }, waitsFor] = [outcome as Retry, waitsForOf(outcome as Retry)];
  const failure = { attempt, retries, error: toDetail(reason), failedAt: clock.now() };
  const notes = postponed ? addWait(before, waitsFor, waitMs) : { ...withoutAttempts(before), ...failure };
  // Nothing was learned about a row that was sent ahead, so it is sent ahead again.
  if (row?.lane === FREE_LANE && !postponed)
    return { type: 'wait', lane: FREE_LANE, waitMs, waitsFor: row.waitsFor, notes };
  return { type: 'wait', lane: laneOf(notes.priority, waitsFor), waitMs, waitsFor, notes };
}

/** Whether later commands wait for this one. */
export function keepsOrder(envelope: Envelope, row?: ClaimedRow): boolean {
  return row?.inOrder === true || findStreamPlace(envelope)?.isSerial === true;
}

/**
 * Turns the outcome of a reaction's command that only a newer release can read into a retry, since later commands would pass its
 * dead letter.
 */
export function retryIfUnreadable(outcome: DeliveryOutcome, envelope: Envelope, row?: ClaimedRow): DeliveryOutcome {
  if (outcome.type !== 'dead' || unreadableTypeIn(outcome.reason) === undefined) return outcome;
  const retry: Retry = { type: 'retry', reason: outcome.reason, uncounted: true, waitsFor: 'server' };
  return isSentOnce(envelope.id) && findStreamPlace(envelope) && keepsOrder(envelope, row) ? retry : outcome;
}

/** Lets a command that has failed for good wait until its queue has taken the dead letter. */
export function waitForBurial({ reason, attempts }: Dead, notes: Notes, waitMs: number): Wait {
  return { type: 'wait', lane: FREE_LANE, waitMs, waitsFor: 'server', notes: { ...notes, dead: { reason, attempts } } };
}

function addWait(notes: Notes, waitsFor: WaitsFor, waitMs: number): Notes {
  return waitsFor === 'earlier' ? { ...notes, waitedForEarlierMs: (notes.waitedForEarlierMs ?? 0) + waitMs } : notes;
}

function withoutAttempts({ priority, waitedForEarlierMs }: Notes): Pick<Notes, 'priority' | 'waitedForEarlierMs'> {
  return { priority, ...(waitedForEarlierMs && { waitedForEarlierMs }) };
}

export function keyOf(envelope: Envelope, place: Place | undefined): string {
  return digest((place ?? toUsualPlace(envelope)).key);
}

export function toNewRow(
  { exchange, routingKey, envelope, redelivered = false }: Pick<Delivery, 'exchange' | 'routingKey'> & Sent,
  place: Place | undefined,
  { lane, waitMs, waitsFor, notes }: Wait,
): NewRow {
  const { id, series } = envelope;
  const key = keyOf(envelope, place);
  const inOrder = place?.inOrder === true;
  const inSeries = place?.yields ? key : series && digest(String(series));
  const message = { task: { exchange, routingKey, envelope }, sentAt: sentAtOf(envelope), redelivered };
  return {
    id,
    ...message,
    key,
    inOrder,
    ...orderOf(envelope, inOrder),
    series: inSeries,
    lane,
    waitMs,
    waitsFor,
    notes,
  };
}

export function mayBeOvertaken({ id, inOrder, isSerial, series, task }: NewRow): boolean {
  const isLinked = (task.envelope as BacklogAttributes).serial === true;
  return (inOrder || isSerial === true || series !== undefined) && isSentOnce(id) && !isLinked;
}

/** A row keeps the message that was sent first. A copy that follows its original is the later one, whatever the clocks say. */
function sentAtOf({ id, time, follows }: Sent['envelope']): number {
  return follows === id ? Number.MAX_SAFE_INTEGER : Date.parse(time) || 0;
}

/**
 * The command of a saga or a schedule has no position. Where a key keeps the order, a row waits for the rest of its stream only if
 * its predecessor may still be on its way.
 */
function orderOf(envelope: Sent['envelope'], inOrder: boolean): Pick<NewRow, 'rank' | 'tie' | 'stream' | 'isSerial'> {
  const place = findStreamPlace(envelope);
  if (!place) return { rank: Date.parse(envelope.time) || 0 };
  const { at, position, stream, isSerial } = place;
  return { rank: at, tie: position, stream, isSerial: isSerial && (!inOrder || envelope.follows !== undefined) };
}

type Sent = { envelope: Envelope & BacklogAttributes; redelivered?: boolean };
