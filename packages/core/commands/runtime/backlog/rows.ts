import { createHash } from 'node:crypto';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { FREE_LANE, type ClaimedRow, type NewRow, type Waiting } from '@tradewind/event-store/backlog.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { DEFAULT_RETRY, type Delivery, type DeliveryOutcome } from '@tradewind/tasks/port.ts';
import { decideSettlement, type AttemptCounts } from '@tradewind/tasks/settlement.ts';
import { toDetail, type BacklogAttributes } from '../../engine-events.ts';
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
  /** Set for a command that has failed for good, and whose dead letter the broker has not taken yet. */
  dead?: { reason: string; attempts: number };
}

/** What becomes of a command after a delivery. */
export type Fate = { type: 'done' } | { type: 'dead'; reason: string; attempts: number } | Wait;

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
  const notes = postponed ? before : { priority: before.priority, ...failure };
  // Nothing was learned about a row that was sent ahead, so it is sent ahead again.
  if (row?.lane === FREE_LANE && !postponed)
    return { type: 'wait', lane: FREE_LANE, waitMs, waitsFor: row.waitsFor, notes };
  return { type: 'wait', lane: laneOf(notes.priority, waitsFor), waitMs, waitsFor, notes };
}

export function keyOf(envelope: Envelope, place: Place | undefined): string {
  return digest((place ?? toUsualPlace(envelope)).key);
}

export function toNewRow(
  { exchange, routingKey, envelope, redelivered = false }: Pick<Delivery, 'exchange' | 'routingKey'> & Sent,
  place: Place | undefined,
  { lane, waitMs, waitsFor, notes }: Wait,
): NewRow {
  const { id, time, series, sequence } = envelope;
  const [key, sentAt] = [keyOf(envelope, place), Date.parse(time) || 0];
  const [, rank = sentAt, tie] = (/^(\d{1,16})-(\d{1,16})$/.exec(String(sequence)) ?? []).map(Number);
  const inSeries = place?.yields ? key : series && digest(String(series));
  const message = { task: { exchange, routingKey, envelope }, sentAt, redelivered };
  return {
    id,
    ...message,
    key,
    inOrder: place?.inOrder === true,
    rank,
    tie,
    series: inSeries,
    lane,
    waitMs,
    waitsFor,
    notes,
  };
}

type Sent = { envelope: Envelope & BacklogAttributes; redelivered?: boolean };

export function digest(text: string): string {
  return text && createHash('sha256').update(text).digest('base64url').slice(0, 16);
}
