import type { CallerTransaction } from '@tradewind/event-store/port.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { describePart } from '../parts/describe-part.ts';
import type { Part, PartContext } from '../parts/part.ts';

/** The code of a worker for one command, or of a route for one request, in its real and in its simulated form. */
export interface StepWork<Db, StandIn, Result> {
  tenant: string | undefined;
  /** Rolls the transaction back when it aborts. */
  signal?: AbortSignal;
  /** The id of what is changed, for the streams of queries. Default: anything may have changed. */
  about?: string | undefined;
  /** Is called after each statement of `run` that writes, with the number of its rows. */
  onWrite?: ((rowCount: number) => void) | undefined;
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

/** What a worker says about the reach of its calls. */
export interface Confinable {
  confined?: boolean;
  transaction?: Part;
  uses?: readonly Part[];
}

/** The kinds of parts through which a worker can only read. Any other kind may have an effect. */
const READ_ONLY = new Set(['settings', 'view', 'ask', 'aggregate']);

/** Whether a worker has no effect outside of its transaction by using a part. */
export function staysConfined({ transaction }: Confinable, part: Part): boolean {
  return part === transaction || READ_ONLY.has(part.kind);
}

/** @throws CodedError `declaration-invalid` if a worker says that it is confined, and cannot be */
export function checkConfined(name: string, worker: Confinable): void {
  if (worker.confined !== true) return;
  if (!worker.transaction) refuseDeclaration(`the worker ${name} is confined, so it needs a transaction`);
  const outside = worker.uses?.find((part) => !staysConfined(worker, part));
  if (outside)
    refuseDeclaration(`the worker ${name} uses ${describePart(outside)}, which may have an effect: remove confined`);
}
