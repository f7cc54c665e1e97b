import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { RetryPolicy } from '@tradewind/tasks/port.ts';
import type { Execution } from '../../commands/execution.ts';
import type { Delivered } from '../../commands/runtime/delivered.ts';
import type { StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import type { Gate } from './gate.ts';
import type { LimitedCall } from './limited-call.ts';
import type { Limited } from './limiter.ts';
import type { Trial } from './trial.ts';

interface CallContext {
  /** The lineage for the resulting events. Its `causationid` is the id of the command. */
  lineage: Lineage;
  /** The id of the command that this one undoes. */
  undoes: string | undefined;
  /** Whether the receipt promises that this call has no effect outside of its transaction. */
  confined: boolean | undefined;
  /** Called if the user's code ends after `run` has stopped waiting for it. */
  onLateEnd(): void;
}

/** One worker in a process: its code, and what holds its calls back. */
export interface RunningWorker {
  /** Whether its calls can be confined, so that they take effect only in the commit of their answers. */
  isConfined(): boolean;
  /** For a worker with limits: its limiter, and the function that finds a command's key. */
  readonly limited: Limited | undefined;
  /** The retries that replace those of its queue. */
  readonly retry: RetryPolicy | undefined;
  /** Whether it outlasts any outage, since it declares no attempts. */
  readonly hasNoAttemptLimit: boolean;
  /** Holds its calls back while it is paused, or while its provider is down. */
  readonly gate: Gate;
  /** Calls the user's code, and turns the result into the write of its answer. */
  run(command: Named, context: CallContext): Promise<Execution>;
}

/** What suspects.ts holds for one delivery. */
export interface Watch {
  /** Set for a suspect: how long it may keep other calls out. */
  aloneForMs?: number | undefined;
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
  /** Set for a worker with limits. */
  limit: LimitedCall | undefined;
}
