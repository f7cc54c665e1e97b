import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { WorkerCalls } from '../workers/calls.ts';
import { workerErrors } from '../workers/errors.ts';
import { afterFailure } from '../workers/retries.ts';
import type { Execution, ExecutionContext } from './executor.ts';
import type { Guarded, GuardParts } from './guarded.ts';
import { recordBegun, withoutRunner, type Receipt } from './receipt.ts';
import type { StoredReceipt } from './receipt-store.ts';

/** Runs an executor that acts outside, and records in the receipt when a call begins and when it has ended. */
export class OutsideCalls {
  readonly #parts: GuardParts;

  constructor(parts: GuardParts) {
    this.#parts = parts;
  }

  /** @returns the result, and the receipt as it is stored now */
  async execute(guarded: Guarded, found: StoredReceipt, context: ExecutionContext) {
    const { compensation, executed, begun } = guarded;
    const stored = compensation || executed || found === begun ? found : await this.#begin(guarded, found);
    const execution = executed ?? (await this.#run(guarded, stored.receipt, context));
    if (execution.refusal && !compensation) await this.#checkRefusalIsFinal(guarded, stored);
    return { stored, execution };
  }

  /**
   * A rejected step is not undone, so a worker's refusal does not count while an earlier call may still take effect.
   * @throws CodedError `worker-unavailable`
   */
  async #checkRefusalIsFinal({ receiptId }: Guarded, { receipt }: StoredReceipt): Promise<void> {
    if (receipt.confined || !(await this.#parts.calls.mayBeRunning(receiptId, receipt.runners))) return;
    await recordEnd(this.#parts, receiptId);
    throw workerErrors.error('worker-unavailable', `${receiptId} was refused while an earlier call for it still runs`);
  }

  /** Records that this process is about to act outside, before it does. */
  #begin({ receiptId, wire, executor }: Guarded, stored: StoredReceipt): Promise<StoredReceipt> {
    const { calls, context } = this.#parts;
    const runner = { process: calls.process, at: context.runtime.clock.now(), isConfined: executor.isConfined?.() };
    return this.#parts.receipts.save(receiptId, stored, recordBegun(stored.receipt, wire, runner));
  }

  async #run(guarded: Guarded, { backoff, confined }: Receipt, context: ExecutionContext): Promise<Execution> {
    const { command, executor, compensation, receiptId, limit } = guarded;
    const onEnd = async () => void (compensation ?? (await recordEnd(this.#parts, receiptId)));
    guarded.confined = confined;
    try {
      const call = () => executor.execute(command, { ...context, confined, onLateEnd: () => void onEnd() });
      return (guarded.executed = await (limit ? limit.run(call) : call()));
    } catch (error) {
      const { clock, random } = this.#parts.context.runtime;
      const next = afterFailure(error, backoff ?? {}, { policy: executor.retry, now: clock.now(), random });
      await (next ? recordEnd(this.#parts, receiptId, { backoff: next.backoff }) : onEnd());
      throw next?.error ?? error;
    }
  }
}

/**
 * Records that this process runs no call for a command any more, and the wait before the next call. If that fails, the
 * command's compensation only waits longer, and the attempt is not counted.
 */
export async function recordEnd(
  { context, receipts, calls }: GuardParts,
  receiptId: string,
  next?: Pick<Receipt, 'backoff'>,
): Promise<void> {
  await retryOnConflict(context.runtime, async () => {
    const stored = await receipts.find(receiptId);
    const receipt = withoutEndedCalls(calls, receiptId, next ? { ...stored.receipt, ...next } : stored.receipt);
    if (receipt !== stored.receipt) await receipts.save(receiptId, stored, receipt);
  }).catch(() => undefined);
}

/** Takes this process off a receipt's runners, unless it still runs a call for that command. */
export function withoutEndedCalls(calls: WorkerCalls, receiptId: string, receipt: Receipt): Receipt {
  return receipt.runners && !calls.isRunning(receiptId) ? withoutRunner(receipt, calls.process) : receipt;
}
