import type { CallerTransaction } from '@tradewind/event-store/port.ts';
import type { Part, PartContext } from '../part.ts';

/** A worker's code for one command, in its real and in its simulated form. */
export interface StepWork<Db, StandIn, Result> {
  tenant: string | undefined;
  /** Rolls the transaction back when it aborts. */
  signal: AbortSignal;
  run(db: Db): Result | Promise<Result>;
  simulate(standIn: StandIn): Result;
}

/** The result of a worker whose writes wait for the commit of its answer. */
export interface Uncommitted<Result> {
  result: Result;
  transaction?: OpenTransaction;
}

/** A part in which a worker can have a transaction. */
export interface Transactional<Db, StandIn> extends Part {
  /** Runs a worker's code, and leaves its transaction open. If the code throws, the transaction is rolled back. */
  begin<Result>(context: Pick<PartContext, 'use'>, work: StepWork<Db, StandIn, Result>): Promise<Uncommitted<Result>>;
}

export interface OpenTransaction extends CallerTransaction {
  /** Rolls the transaction back, unless it is committed. It never rejects. */
  end(): Promise<void>;
}
