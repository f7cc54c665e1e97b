import { messageFields } from '@tradewind/chassis/log-fields.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { FREE_LANE, type ClaimedRow } from '@tradewind/event-store/backlog.ts';
import type { Delivery, DeliveryOutcome, Tasks } from '@tradewind/tasks/port.ts';
import type { BacklogAttributes } from '../../engine-events.ts';
import type { Holder } from './holder.ts';
import {
  decideFate,
  isRetryLane,
  keepsOrder,
  keyOf,
  notesOf,
  toNewRow,
  waitForTurn,
  retryIfUnreadable,
  waitForBurial,
  type Dead,
  type Notes,
  type Wait,
} from './rows.ts';
import { toUsualPlace, type Place, type Turn } from './turn.ts';

/** In a worker with keys, so many retries of a command are no probes. A key's brief failure then waits for no key that is dead. */
const EARLY_RETRIES = 3;
/** A dead letter that its queue has not taken is offered again after this time. */
const BURY_AGAIN_MS = 1_000;
const RUNS_LATE = 'later commands of its key go on, so a redrive runs it late';

/** The backlog that a row is in. */
export interface RowOwner {
  queue: string;
  holder: Holder;
  /** Whether the handler finds a place for each command. */
  hasPlaces: boolean;
  /** Whether the worker has limits for each key. */
  hasKeys: boolean;
  /** A digest of the way in which this process finds keys. */
  keying: string | undefined;
  tasks: Pick<Tasks, 'addDeadLetter'>;
  runtime: ServiceRuntime;
  isCanary: boolean;
}

/** A command with a row that its handler has had. `row` is absent if the command has got it during a long call. */
interface Handled {
  delivery: Delivery;
  outcome: DeliveryOutcome;
  notes: Notes;
  turn: Turn;
  row?: ClaimedRow;
}

/** Deletes the row of a handled command, lets it wait again, or makes a dead letter of it. */
export async function settleRow(owner: RowOwner, handled: Handled): Promise<void> {
  const { holder, runtime, isCanary } = owner;
  const { delivery, outcome, notes, turn, row } = handled;
  const { id } = delivery.envelope;
  // A call that outlasts its consumer keeps its row, until it returns or the lease ends with its process.
  if (turn.runsOn) return void turn.runsOn.then(() => holder.release(id));
  const newPlace = row && findNewPlace(owner, row, owner.hasPlaces ? turn.place : toUsualPlace(delivery.envelope));
  const given =
    isCanary && outcome.type !== 'done' ? ({ ...outcome, type: 'retry', uncounted: true } as const) : outcome;
  const fate = decideFate(retryIfUnreadable(given, delivery.envelope, row), notes, runtime, row);
  const wait = fate.type === 'dead' ? await bury(owner, handled, fate) : fate;
  if (wait.type === 'done') return holder.settle(id, { remove: [id] });
  if (newPlace)
    return holder.settle(id, { remove: [id], replace: [toNewRow(keepInLine(handled, newPlace), newPlace, wait)] });
  const { waitMs, waitsFor } = wait;
  holder.settle(id, { putBack: [{ id, lane: laneOf(owner, wait), waitMs, waitsFor, notes: wait.notes }] });
}

/** Decides how the command of a message waits in a new row. @returns undefined if its queue is to settle the message */
export function findFirstWait(
  { runtime, isCanary, hasPlaces }: RowOwner,
  delivery: Delivery,
  place: Place | undefined,
  outcome: DeliveryOutcome,
): Wait | undefined {
  const notes = notesOf(delivery, place);
  const fate = decideFate(outcome, notes, runtime);
  if (fate.type === 'done') return undefined;
  // Only the dead letter of a row is told that it runs late.
  if (fate.type === 'dead')
    return keepsOrder(delivery.envelope) && !isCanary ? waitForBurial(fate, notes, 0) : undefined;
  // A command that could not be read has no key yet. It gets one from the process that can read it.
  return hasPlaces && !place ? { ...fate, lane: FREE_LANE } : fate;
}

/** Returns the place that the handler has found for a row, unless the row has it already. */
function findNewPlace({ keying, holder }: RowOwner, row: ClaimedRow, place: Place | undefined): Place | undefined {
  if (!place || keying !== holder.state?.keying) return undefined;
  return keyOf(row.task.envelope, place) !== row.key || place.inOrder !== row.inOrder ? place : undefined;
}

/** A command whose key no longer keeps the order waits for its stream instead. */
function keepInLine({ delivery, row }: Handled, { inOrder }: Place): Delivery {
  const serial: BacklogAttributes = { serial: true };
  return row?.inOrder && !inOrder ? { ...delivery, envelope: { ...delivery.envelope, ...serial } } : delivery;
}

/** An early retry waits in the lane of new commands, which pass while a provider is probed. */
function laneOf({ hasKeys }: RowOwner, { lane, notes }: Wait): number {
  const isEarly = hasKeys && notes.retries <= EARLY_RETRIES;
  return isEarly && isRetryLane(lane) ? waitForTurn(notes).lane : lane;
}

async function bury(
  { queue, tasks, runtime }: RowOwner,
  { delivery: { exchange, routingKey, envelope }, notes, row }: Handled,
  dead: Dead,
): Promise<Wait | { type: 'done' }> {
  const { reason, attempts } = dead;
  const late: BacklogAttributes = { late: true };
  const told = keepsOrder(envelope, row)
    ? { envelope: { ...envelope, ...late }, reason: `${reason}\n(${RUNS_LATE})` }
    : { envelope, reason };
  try {
    await tasks.addDeadLetter(queue, { exchange, routingKey, attempts, ...told });
    return { type: 'done' };
  } catch (err) {
    runtime.logger.info({ err, ...messageFields(envelope) }, 'a dead letter waits for its queue');
    return waitForBurial(dead, notes, BURY_AGAIN_MS);
  }
}
