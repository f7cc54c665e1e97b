import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { RetryPolicy } from '@tradewind/tasks/port.ts';
import type { Execution } from '../../commands/execution.ts';
import type { Policy } from '../../commands/runtime/backlog/backlog.ts';
import type { Turn } from '../../commands/runtime/backlog/turn.ts';
import type { Delivered } from '../../commands/runtime/delivered.ts';
import type { StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import type { Trial } from './trial.ts';

interface CallContext {
  /** The lineage for the resulting events. Its `causationid` is the id of the command. */
  lineage: Lineage;
  /** The id of the command that this one undoes. */
  undoes: string | undefined;
  /** Whether the receipt promises that this call has no effect outside of its transaction. */
  confined: boolean | undefined;
  isLate: boolean;
  fencingToken: number | undefined;
  /** @throws CodedError `worker-lease-lost` unless the user's code may begin now */
  checkLease(): void;
  /** Called if the user's code ends after `run` has stopped waiting for it. */
  onLateEnd(): void;
}

/** One worker in a process: its code, and its options. */
export interface RunningWorker {
  /** Whether its calls can be confined, so that they take effect only in the commit of their answers. */
  isConfined(): boolean;
  /** Finds the place of a command among those that wait, if the worker declares limits or a priority. */
  readonly place: Policy['place'];
  /** The retries that replace those of its queue. */
  readonly retry: RetryPolicy | undefined;
  /** Whether it outlasts any outage, since it declares no attempts. */
  readonly hasNoAttemptLimit: boolean;
  /** Calls the user's code, and turns the result into the write of its answer. */
  run(command: Named, context: CallContext): Promise<Execution>;
}

/** What suspects.ts holds for one delivery. */
export interface Watch {
  /** Set for a suspect: how long it may keep other suspects out, and whether all other calls too. */
  alone?: { forMs: number; stopsOthers: boolean } | undefined;
  /** Takes an ordinary call off the count of the gate. */
  uncount?: () => void;
  trial?: Trial;
  /** Whether the receipt has a record of this call besides `runners`. */
  isRecorded?: boolean;
  /** Whether the worker's code was called. */
  wasCalled?: boolean;
}

/** A worker's command on its way through handle-command.ts. */
export interface Call extends Delivered {
  worker: RunningWorker;
  /** The receipt in which the sender's commit has recorded that this process begins the call. */
  begun?: StoredReceipt | undefined;
  watch: Watch;
  turn: Turn;
  /** Whether no earlier call for the command may have had an effect. */
  isOnlyCall?: boolean;
}
