import type { VersionedState } from '@tradewind/event-store/aggregates.ts';
import type { LevelChange, StreamWrite } from '@tradewind/event-store/port.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Refusal } from '@tradewind/messages/decider.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { OpenTransaction } from '../workers/transactional.ts';
import type { Draft } from './runtime/shared-commits/draft.ts';

export interface ExecutionContext {
  /** The lineage for the resulting events. Its `causationid` is the id of the command. */
  lineage: Lineage;
  /** Whether to load the state from the store instead of using the cached one. */
  fresh: boolean;
}

/**
 * The result of a command, not committed yet. A write without events only checks that the stream is still at the
 * version on which the command was decided.
 */
export interface Execution {
  write?: StreamWrite;
  /** The reservations of unique values, which must be committed with the write. */
  levels?: LevelChange[] | undefined;
  refusal?: Refusal;
  /** A worker's own writes, which commit with its answer. */
  transaction?: OpenTransaction | undefined;
  committed?(): void;
  /** For a worker that has returned a command: lets the aggregate decide it on the stored state, without another call. */
  decideAgain?(): Promise<Execution>;
}

/** A decision of an aggregate, with the state that it was made on. */
export interface AggregateExecution extends Execution {
  before?: VersionedState<unknown>;
  after?: VersionedState<unknown>;
  events: Named[];
}

/** What a part gets from `use(aggregate)`. */
export interface RunningAggregate<State = unknown> {
  readonly actsOutside: false;
  /**
   * Reads the state of an aggregate as the store holds it now, for the current tenant; version 0 if it has no events.
   * With `fresh: false` the state may be stale, which an append at its version finds out.
   */
  load(id: string, options?: { fresh: boolean }): Promise<VersionedState<State>>;
  /** Opens the personal values in a state of an aggregate with `leavesSealed`. */
  open(loaded: VersionedState<unknown>): Promise<VersionedState<State>>;
  /** Finds the id of the current tenant's aggregate that has a value of `unique`. */
  findId(field: string, value: unknown): Promise<string | undefined>;
  inTurn<T>(command: Named, lineage: Lineage, work: () => Promise<T>): Promise<T>;
  execute(command: Named, context: ExecutionContext): Promise<AggregateExecution>;
  executeIn(draft: Draft, command: Named, lineage: Lineage): Promise<Execution | undefined>;
}
