import type { WireMessage } from '@tradewind/messages/codec.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { PartContext } from '../../part.ts';
import type { WorkerCalls } from '../workers/calls.ts';
import type { LimitedCall } from '../workers/limited-call.ts';
import type { Execution, Executor, Executors } from './executor.ts';
import type { Compensation } from './receipt.ts';
import type { ReceiptStore, StoredReceipt } from './receipt-store.ts';

/** A command that the guard is processing. */
export interface Guarded {
  command: Named;
  wire: WireMessage;
  executor: Executor;
  lineage: Lineage;
  /** The id under which the receipt is stored: the command's own id, or that of the command that it undoes. */
  receiptId: string;
  compensation?: Compensation;
  /** The result of a worker, which is kept so that a conflict at its commit does not run the worker again. */
  executed?: Execution;
  /** Whether the call for `executed` was confined, so that its result can still be rolled back whole. */
  confined?: boolean;
  /** The receipt in which the sender's commit has recorded that this process begins the call. */
  begun?: StoredReceipt | undefined;
  /** When the delivered message was sent. */
  time: string;
  /** Set for a worker with limits. */
  limit: LimitedCall | undefined;
}

/** What the steps of one service's guard share. */
export interface GuardParts {
  context: PartContext;
  executors: Executors;
  receipts: ReceiptStore;
  calls: WorkerCalls;
}
