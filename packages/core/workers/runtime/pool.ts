import type { DispatchContext, Workers } from '../../commands/runtime/delivered.ts';
import type { ReceiptStore } from '../../commands/runtime/receipt-store.ts';
import type { PartContext } from '../../parts/part.ts';
import { WorkerCalls } from './calls.ts';
import { HandledCopies } from './copies.ts';
import { NotedCalls } from './hand-over/noted-calls.ts';
import { Suspects } from './suspects.ts';

export type WorkerContext = DispatchContext<WorkerPool>;

/** What all workers of one service share in a process. */
export class WorkerPool implements Workers {
  readonly calls: WorkerCalls;
  readonly copies = new HandledCopies();
  readonly suspects: Suspects;
  readonly noted: NotedCalls;

  constructor(context: PartContext, receipts: ReceiptStore) {
    this.calls = new WorkerCalls(context);
    this.suspects = new Suspects(context, receipts, this.calls);
    this.noted = new NotedCalls({ context, receipts, workers: this });
  }

  withdrawHandOver(commandId: string): Promise<void> {
    return this.noted.withdraw(commandId);
  }

  start(): void {
    this.calls.start();
  }

  stopWaiting(): void {
    this.suspects.stop();
  }

  stop(abortAtAgeMs?: number): void {
    this.calls.stop(abortAtAgeMs);
  }
}
