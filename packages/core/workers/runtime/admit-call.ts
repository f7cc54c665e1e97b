import { OutcomeError } from '@tradewind/tasks/command-handler.ts';
import { mayCall, waitFor } from '../../commands/runtime/backlog/turn.ts';
import type { Answer, Receipt } from '../../commands/runtime/receipt.ts';
import { pollByAge } from '../../commands/runtime/retry-by-age.ts';
import { isSentOnce } from '../../commands/runtime/senders.ts';
import type { Call } from './call.ts';
import { IN_HEARTBEAT_AFTER_MS } from './calls.ts';
import type { WorkerContext } from './pool.ts';
import { backoffFor, checkWaitIsOver, hasFailed, isHopeless } from './retries.ts';

/** The end of another call wakes no row, and few commands wait for one. So an old command asks as often as one of this age. */
const POLLS_AS_IF_AGE_MS = 60_000;

export const REPLACED: Answer = {
  outcome: 'rejected',
  detail: 'command-replaced: a newer command has taken its place',
};

/** A rejected step is not undone, so a saga's command that may have had an effect is run to its end. */
export function isReplaced({ turn, receiptId }: Call, { begun }: Receipt): boolean {
  return turn.type === 'replaced' && (!begun || isSentOnce(receiptId));
}

/**
 * Holds a worker's call back for the wait after a failure, for another call of its command, and for its turn.
 * @throws OutcomeError that lets the command wait, or ends one that can never succeed
 */
export async function admitCall(service: WorkerContext, call: Call, receipt: Receipt): Promise<void> {
  const { turn, time } = call;
  const [backoff, now] = [backoffFor(receipt.backoff, time), service.context.runtime.clock.now()];
  if (backoff && isHopeless(backoff, now))
    throw new OutcomeError({ type: 'dead', reason: 'an earlier call has failed for good' });
  if (backoff) checkWaitIsOver(backoff, now, turn.liftedAt);
  await checkNoOtherCall(service, call, receipt);
  // A command that has failed must not pass those that wait for their probes.
  if (!mayCall(turn) || (backoff && turn.type === 'direct'))
    throw waitFor(backoff && hasFailed(backoff) ? 'retry' : 'turn');
}

async function checkNoOtherCall(
  { context, workers: { calls } }: WorkerContext,
  call: Call,
  { runners, backoff }: Receipt,
) {
  const { compensation, lineage, time } = call;
  const { clock, random } = context.runtime;
  const pollMs = () => pollByAge(Math.min(clock.now() - Date.parse(time), POLLS_AS_IF_AGE_MS), random);
  // A service that has paused may still run a call from before.
  if (calls.isRunning(lineage.causationid)) throw waitFor('call', pollMs());
  if (compensation) return checkUndoRunsOnce(call);
  const elsewhere = await calls.findCallElsewhere(runners, backoff?.at);
  if (elsewhere) throw waitFor('call', elsewhere.unsureMs ?? pollMs());
}

/** A broker also delivers again what a living process has, if that has lost its connection. */
function checkUndoRunsOnce({ copy, turn }: Call): void {
  if (copy.redelivered && turn.type === 'direct') throw waitFor('call', IN_HEARTBEAT_AFTER_MS);
}
