import type { CallerTransaction, LevelChange, StreamWrite } from '@tradewind/event-store/port.ts';
import type { CommandType, Named } from '@tradewind/messages/contract.ts';
import type { Refusal } from '@tradewind/messages/decider.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { RetryPolicy } from '@tradewind/tasks/port.ts';
import type { Draft } from '../shared-commits/draft.ts';
import type { Limited } from '../workers/limiter.ts';

/** Runs the user's code for the commands of one aggregate or worker. */
export interface Executor {
  /** Whether `execute` has side effects that a rolled-back transaction does not undo. */
  readonly actsOutside: boolean;
  /** For a worker: whether its calls can be confined, so that they take effect only in the commit of their answers. */
  isConfined?(): boolean;
  /** For a worker with limits: its limiter, and the function that finds a command's key. */
  readonly limited?: Limited | undefined;
  /** For a worker: the retries that replace those of its queue. */
  readonly retry?: RetryPolicy | undefined;
  /**
   * Runs `work` after earlier commands for the same stream have finished, so that they do not conflict in the store.
   */
  inTurn<T>(command: Named, lineage: Lineage, work: () => Promise<T>): Promise<T>;
  execute(command: Named, context: ExecutionContext): Promise<Execution>;
  /** For an aggregate: decides a command on the state that a draft leaves. @returns undefined if another command has the turn */
  executeIn?(draft: Draft, command: Named, lineage: Lineage): Promise<Execution | undefined>;
}

export interface ExecutionContext {
  /** The lineage for the resulting events. Its `causationid` is the id of the command. */
  lineage: Lineage;
  /** The id of the command that this one undoes. */
  undoes?: string | undefined;
  /** Whether to load the state from the store instead of using the cached one. */
  fresh: boolean;
  /** Whether the receipt promises that this call has no effect outside of its transaction. */
  confined?: boolean;
  /** For an executor that acts outside: called if the user's code ends after `execute` has stopped waiting for it. */
  onLateEnd?(): void;
}

/**
 * The result of a command, not committed yet. A write without events only checks that the stream is still at the
 * version on which the command was decided.
 */
export interface Execution {
  write?: StreamWrite;
  /** The claims of unique values, which must be committed with the write. */
  levels?: LevelChange[] | undefined;
  refusal?: Refusal;
  /** A worker's own writes, which commit with its answer. */
  transaction?: OpenTransaction | undefined;
  committed?(): void;
}

export interface OpenTransaction extends CallerTransaction {
  /** Rolls the transaction back, unless it is committed. It never rejects. */
  end(): Promise<void>;
}

/** The commands of a service that have an executor, by their wire types. */
export type Executors = ReadonlyMap<string, { command: CommandType; executor: Executor }>;
