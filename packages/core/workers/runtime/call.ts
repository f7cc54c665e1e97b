import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { RetryPolicy } from '@tradewind/tasks/port.ts';
import type { Execution } from '../../commands/execution.ts';
import type { Policy } from '../../commands/runtime/backlog/backlog.ts';
import type { Turn } from '../../commands/runtime/backlog/turn.ts';
import type { Delivered } from '../../commands/runtime/delivered.ts';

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

/** A command that is delivered to a worker. */
export interface Call extends Delivered {
  readonly worker: RunningWorker;
  readonly turn: Turn;
}
