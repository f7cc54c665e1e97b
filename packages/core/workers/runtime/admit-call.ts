import { OutcomeError } from '@tradewind/tasks/command-handler.ts';
import { FAILED_BEFORE } from '../../commands/dead-letters/failures.ts';
import { mayCall, waitFor, type Turn } from '../../commands/runtime/backlog/turn.ts';
import type { Receipt } from '../../commands/runtime/receipt.ts';
import { pollByAge } from '../../commands/runtime/retry-by-age.ts';
import { isSentOnce } from '../../commands/runtime/senders.ts';
import type { Call } from './call.ts';
import { IN_HEARTBEAT_AFTER_MS } from './calls.ts';
import type { WorkerContext } from './pool.ts';
import { backoffFor, checkWaitIsOver, hasFailed, isHopeless, type Backoff } from './retries.ts';

/** The end of another call wakes no row, and few commands wait for one. So an old command asks as often as one of this age. */
const POLLS_AS_IF_AGE_MS = 60_000;

export const REPLACED = 'command-replaced: a newer command has taken its place';

/** A rejected step is not undone, so a saga's command that may have had an effect is run to its end. */
export function isReplaced({ turn, receiptId }: Call, { begun }: Receipt): boolean {
  return turn.type === 'replaced' && (!begun || isSentOnce(receiptId));
}

/**
 * Holds a worker's call back for the wait after a failure, for another call of its command, and for its turn.
 * @throws OutcomeError that lets the command wait, or ends one that can never succeed
 */
export function admitCall(service: WorkerContext, call: Call, receipt: Receipt): Promise<void> | undefined {
  const { turn, time, compensation, lineage } = call;
  const { backoff: recorded, runners } = receipt;
  const { calls } = service.workers;
  const backoff = backoffFor(recorded, time);
  if (backoff) checkBackoff(backoff, service.context.runtime.clock.now(), turn);
  // A service that has paused may still run a call from before.
  if (calls.isRunning(lineage.causationid)) throw waitFor('call', pollMs(service, call));
  if (compensation) checkUndoRunsOnce(call);
  else if (calls.hasOtherRunner(runners))
    return checkNoCallElsewhere(service, call, receipt).then(() => checkTurn(turn, backoff));
  checkTurn(turn, backoff);
  return undefined;
}

function checkBackoff(backoff: Backoff, now: number, { liftedAt }: Turn): void {
  if (isHopeless(backoff, now)) throw new OutcomeError({ type: 'dead', reason: FAILED_BEFORE });
  checkWaitIsOver(backoff, now, liftedAt);
}

/** A command that has failed must not pass those that wait for their probes. */
function checkTurn(turn: Turn, backoff: Backoff | undefined): void {
  if (!mayCall(turn) || (backoff && turn.type === 'direct'))
    throw waitFor(backoff && hasFailed(backoff) ? 'retry' : 'turn');
}

async function checkNoCallElsewhere(service: WorkerContext, call: Call, { runners, backoff }: Receipt): Promise<void> {
  const elsewhere = await service.workers.calls.findCallElsewhere(runners, backoff?.at);
  if (elsewhere) throw waitFor('call', elsewhere.unsureMs ?? pollMs(service, call));
}

function pollMs({ context }: WorkerContext, { time }: Call): number {
  const { clock, random } = context.runtime;
  return pollByAge(Math.min(clock.now() - Date.parse(time), POLLS_AS_IF_AGE_MS), random);
}

/** A broker also delivers again what a living process has, if that has lost its connection. */
function checkUndoRunsOnce({ copy, turn }: Call): void {
  if (copy.redelivered && turn.type === 'direct') throw waitFor('call', IN_HEARTBEAT_AFTER_MS);
}
