import { commandSettings } from '../../commands/handler.ts';
import type { DispatchContext, Workers } from '../../commands/runtime/delivered.ts';
import type { ReceiptStore } from '../../commands/runtime/receipt-store.ts';
import type { PartContext } from '../../parts/part.ts';
import { WorkerCalls } from './calls.ts';
import { EarlyBegins } from './early-begins.ts';
import { KnownStates } from './known-states.ts';
import type { Limiter } from './limiter.ts';
import { Slots } from './slots.ts';
import { Suspects } from './suspects.ts';

export type WorkerContext = DispatchContext<WorkerPool>;

/** What all workers of one service share in a process. */
export class WorkerPool implements Workers {
  readonly calls: WorkerCalls;
  /** The pauses and outages of the workers. */
  readonly states: KnownStates;
  readonly slots: Slots;
  readonly suspects: Suspects;
  readonly early: EarlyBegins;
  readonly limiters = new Set<Limiter>();

  constructor(context: PartContext, receipts: ReceiptStore) {
    this.calls = new WorkerCalls(context);
    this.states = new KnownStates(context);
    this.slots = new Slots(context.use(commandSettings).PREFETCH);
    this.suspects = new Suspects(context, receipts, this.calls);
    this.early = new EarlyBegins({ context, receipts, workers: this });
  }

  withdrawEarlyBegin(commandId: string): Promise<void> {
    return this.early.withdraw(commandId);
  }

  start(): void {
    this.calls.start();
  }

  stopWaiting(): void {
    this.suspects.stop();
    for (const limiter of this.limiters) limiter.stop();
  }

  stop(abortAtAgeMs?: number): void {
    this.calls.stop(abortAtAgeMs);
  }
}
