import type { Execution } from '../../commands/execution.ts';
import { mayCall, waitFor } from '../../commands/runtime/backlog/turn.ts';
import { workerErrors } from '../../commands/runtime/errors.ts';
import type { CommandActions } from '../../commands/runtime/handle-command.ts';
import {
  afterBeginning,
  DONE,
  reject,
  type Begun,
  type Done,
  type Due,
  type Executed,
  type Rejected,
} from '../../commands/runtime/life-cycle.ts';
import type { StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import { recordBegun, type Receipt } from '../../commands/runtime/receipt.ts';
import { recordEnd } from '../../commands/runtime/runners.ts';
import type { OpenTransaction } from '../transactional.ts';
import { admitCall, isReplaced, REPLACED } from './admit-call.ts';
import type { Call } from './call.ts';
import { isAfterEffect, toUnusableAnswer } from './errors.ts';
import { recordFailure } from './failed-calls.ts';
import type { WorkerContext } from './pool.ts';
import { recordIfSlow } from './slow-undos.ts';
import type { Watch } from './suspects.ts';

/** A call begins this soon after its note in the receipt, or not at all. Its first heartbeat then comes while an undo still waits. */
const BEGIN_WITHIN_MS = 10_000;

/** What a worker does in the states `due`, `begun` and `executed` of one command. */
export class WorkerActions implements CommandActions {
  readonly #service: WorkerContext;
  readonly #call: Call;
  readonly #watch: Watch;
  #transaction: OpenTransaction | undefined;

  constructor(service: WorkerContext, call: Call) {
    this.#service = service;
    this.#call = call;
    this.#watch = { call };
  }

  /** For a duplicate that was assumed to be new, the note in the receipt conflicts, so no call is made. */
  async begin(due: Due): Promise<Begun | Rejected | Done> {
    const call = this.#call;
    // A command that has killed processes may be set aside. Its dead letter then stands for this copy.
    const screening = this.#service.workers.suspects.screen(this.#watch, due.stored);
    const screened = screening instanceof Promise ? await screening : screening;
    if (!screened) return DONE;
    if (isReplaced(call, screened.receipt)) return reject(due, screened, REPLACED);
    const admitting = admitCall(this.#service, call, screened.receipt);
    if (admitting) await admitting;
    const admitted = await this.#admitBesideSuspects(due, screened);
    if (call.compensation || due.isHandedOver) return afterBeginning(due, admitted);
    return afterBeginning(due, await this.#noteCall(admitted));
  }

  execute(begun: Begun): Promise<Execution> {
    const kept = begun.result?.execution;
    // The commit of a kept result has conflicted, perhaps because the aggregate that it reports to has changed.
    if (kept) return kept.decideAgain?.() ?? Promise.resolve(kept);
    return this.#call.compensation ? this.#runUndo(begun) : this.#run(begun);
  }

  /**
   * A rejected step is not undone, so a worker's refusal does not count while an earlier call may still take effect.
   * @throws CodedError `worker-unavailable`
   */
  async checkRefusal({ stored: { receipt } }: Executed): Promise<void> {
    const { compensation, receiptId } = this.#call;
    if (compensation || receipt.confined) return;
    if (!(await this.#service.workers.calls.mayBeRunning(receiptId, receipt.runners))) return;
    await recordEnd(this.#service, receiptId);
    throw workerErrors.error('worker-unavailable', `${receiptId} was refused while an earlier call for it still runs`);
  }

  /** Notes in the receipt if a commit has failed for its answer, so that no copy of the command gets another call. */
  async explainFailedCommit(executed: Executed, error: unknown): Promise<unknown> {
    const failure = toUnusableAnswer(error);
    return failure ? recordFailure(this.#service, this.#call, executed, failure) : error;
  }

  /** Gives back what the call has held. The worker's own writes are rolled back, unless an answer has committed them. */
  release(): Promise<void> | undefined {
    void this.#transaction?.end();
    return this.#service.workers.suspects.release(this.#watch);
  }

  /** @throws as `Suspects.admit`. A call that was handed over, and does not begin, must not look like a death. */
  async #admitBesideSuspects({ isHandedOver }: Due, stored: StoredReceipt): Promise<StoredReceipt> {
    const service = this.#service;
    const { receiptId } = this.#call;
    try {
      return await service.workers.suspects.admit(this.#watch, stored);
    } catch (error) {
      if (isHandedOver) await service.receipts.save(receiptId, stored, {}).catch(() => recordEnd(service, receiptId));
      throw error;
    }
  }

  /** Records that this process is about to act outside, before it does. */
  #noteCall(stored: StoredReceipt): Promise<StoredReceipt> {
    const { workers, context, receipts } = this.#service;
    const { receiptId, wire, worker, handling } = this.#call;
    const runner = {
      process: workers.calls.process,
      at: context.runtime.clock.now(),
      isConfined: worker.isConfined(),
      by: handling,
    };
    return receipts.save(receiptId, stored, recordBegun(stored.receipt, wire, runner));
  }

  /** The answer of a compensation takes its process off the receipt, and so must its failure. */
  async #runUndo(begun: Begun): Promise<Execution> {
    const end = recordIfSlow(this.#service, this.#call.receiptId);
    try {
      return await this.#run(begun).finally(end);
    } catch (error) {
      if (await end()) await recordEnd(this.#service, this.#call.receiptId);
      throw error;
    }
  }

  async #run(begun: Begun): Promise<Execution> {
    const service = this.#service;
    const { command, worker, compensation, receiptId, lineage, turn, isLate = false } = this.#call;
    const { confined, awaitedBy } = begun.stored.receipt;
    const onLateEnd = () => {
      if (!compensation) void recordEnd(service, receiptId);
    };
    const checkLease = () => {
      if (!mayCall(turn)) throw workerErrors.error('worker-lease-lost');
    };
    try {
      checkLease();
      this.#checkNoteIsFresh(begun.stored.receipt);
      this.#watch.wasCalled = true;
      turn.begin(() => service.workers.calls.abortLost(lineage.causationid));
      const undoes = compensation && receiptId;
      const context = { lineage, undoes, confined, isLate, fencingToken: turn.fencingToken, checkLease, onLateEnd };
      const execution = await worker.run(command, context);
      this.#transaction = execution.transaction;
      return execution;
    } catch (error) {
      if (awaitedBy && isAfterEffect(error)) return {};
      throw await this.#endWithoutAnswer(begun, error);
    }
  }

  /**
   * A command without a row has no lease. Others wait for its call because of the note in its receipt, and only for so long.
   * @throws CodedError `worker-lease-lost` if this process has stood still since it made that note
   */
  #checkNoteIsFresh({ runners }: Receipt): void {
    const { context, workers } = this.#service;
    const notedAt = runners?.[workers.calls.process];
    if (this.#call.turn.type !== 'direct' || this.#call.compensation || notedAt === undefined) return;
    if (context.runtime.clock.now() - notedAt >= BEGIN_WITHIN_MS) throw workerErrors.error('worker-lease-lost');
  }

  /** Only a call that has returned, and whose command is still this process's, has failed. @returns the error to throw */
  async #endWithoutAnswer(begun: Begun, error: unknown): Promise<unknown> {
    const { calls } = this.#service.workers;
    const { lineage, turn, compensation, receiptId } = this.#call;
    if (calls.isRunning(lineage.causationid)) {
      turn.runsOn = calls.untilEnded(lineage.causationid);
      return error;
    }
    if (!workerErrors.is(error, 'worker-lease-lost')) return recordFailure(this.#service, this.#call, begun, error);
    if (!compensation) await recordEnd(this.#service, receiptId);
    return waitFor('turn');
  }
}
