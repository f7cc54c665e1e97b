import type { CommandType, Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { RetryPolicy } from '@tradewind/tasks/port.ts';
import type { Gate } from '../../workers/runtime/gate.ts';
import type { Limited } from '../../workers/runtime/limiter.ts';
import type { ExecutionContext, Execution } from '../execution.ts';
import type { Draft } from './shared-commits/draft.ts';

/** Runs the user's code for the commands of one aggregate or worker. */
export interface Executor {
  /** Whether `execute` has side effects that a rolled-back transaction does not undo. */
  readonly actsOutside: boolean;
  /** For a worker: whether its calls can be confined, so that they take effect only in the commit of their answers. */
  isConfined?(): boolean;
  /** For an aggregate: the wire types of the events that leave its state as it is. */
  readonly unfolded?: readonly string[];
  /** For a worker with limits: its limiter, and the function that finds a command's key. */
  readonly limited?: Limited | undefined;
  /** For a worker: the retries that replace those of its queue. */
  readonly retry?: RetryPolicy | undefined;
  /** For a worker: whether it outlasts any outage, since it declares no attempts. */
  readonly isPatient?: boolean;
  /** For a worker: what holds its calls back while it is paused, or while its provider is down. */
  readonly gate?: Gate;
  /**
   * Runs `work` after earlier commands for the same stream have finished, so that they do not conflict in the store.
   */
  inTurn<T>(command: Named, lineage: Lineage, work: () => Promise<T>): Promise<T>;
  execute(command: Named, context: ExecutionContext): Promise<Execution>;
  /** For an aggregate: decides a command on the state that a draft leaves. @returns undefined if another command has the turn */
  executeIn?(draft: Draft, command: Named, lineage: Lineage): Promise<Execution | undefined>;
}

/** The commands of a service that have an executor, by their wire types. */
export type Executors = ReadonlyMap<string, { command: CommandType; executor: Executor }>;
