import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Handling } from '../../../commands/handling.ts';
import { NO_RECEIPT, toWire, type StoredReceipt } from '../../../commands/runtime/receipt-store.ts';
import { recordBegun } from '../../../commands/runtime/receipt.ts';
import { recordEnd, type RunnersContext } from '../../../commands/runtime/runners.ts';
import type { Step } from '../../../commands/runtime/shared-commits/draft.ts';
import type { WorkerCalls } from '../calls.ts';

/** A call is handed over only if its worker's queue is at most this far behind. */
const MAX_DELAY_MS = 100;
/** The record is taken back this long after its commit. That is before its claim would go to another process. */
const WITHDRAW_AFTER_MS = 400;
/** A call must begin this soon after its recorded time. Its first heartbeat then comes long before others stop waiting for it. */
const VALID_MS = 3_000;

type Parts = RunnersContext & { workers: { calls: WorkerCalls } };

interface NotedCall {
  /** The receipt, once it is committed; undefined if it may not be. */
  stored: Promise<StoredReceipt | undefined>;
  until: number;
  cancelExpiry?(): void;
}

/**
 * Records that a worker's call begins in the commit that sends its command, which saves the worker a commit. If the command
 * does not reach this process in time, the record is taken back, so that its compensation need not wait.
 */
export class NotedCalls {
  readonly #parts: Parts;
  readonly #begins = new Map<string, NotedCall>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** @param delayMs see `Tasks.delayOf` */
  prepare(
    command: Envelope,
    delayMs: number,
    worker: { isConfined: boolean | undefined; by: Handling | undefined },
  ): Step | undefined {
    const {
      context,
      receipts,
      workers: { calls },
    } = this.#parts;
    const { clock } = context.runtime;
    const { id } = command;
    if (delayMs > MAX_DELAY_MS || this.#begins.has(id) || calls.gate.closedAt !== undefined) return undefined;
    const receipt = recordBegun({}, toWire(command), { process: calls.process, at: clock.now(), ...worker });
    const { promise: stored, resolve } = Promise.withResolvers<StoredReceipt | undefined>();
    const begin: NotedCall = { stored, until: clock.elapsed() + VALID_MS };
    this.#begins.set(id, begin);
    const settle = (outcome?: StoredReceipt) => {
      resolve(outcome);
      if (this.#begins.get(id) === begin)
        begin.cancelExpiry = clock.after(WITHDRAW_AFTER_MS, () => void this.withdraw(id));
    };
    return {
      ...receipts.toAppend(id, NO_RECEIPT, receipt),
      committed: () => settle({ revision: 1, receipt }),
      abandoned: () => settle(),
    };
  }

  /** Returns the receipt that lets this process call the worker now, if it has one. Each is given out once. */
  take(id: string): Promise<StoredReceipt | undefined> | undefined {
    const begin = this.forget(id);
    const { clock } = this.#parts.context.runtime;
    return begin?.stored.then((stored) => (clock.elapsed() < begin.until ? stored : undefined));
  }

  forget(id: string): NotedCall | undefined {
    const begin = this.#begins.get(id);
    this.#begins.delete(id);
    begin?.cancelExpiry?.();
    return begin;
  }

  /** Takes back all records, since no further command will be delivered. */
  async stop(): Promise<void> {
    await Promise.all([...this.#begins.keys()].map((id) => this.withdraw(id)));
  }

  /**
   * Takes a record back, if it was not given out. An unchanged receipt has had no call, and is emptied. From a receipt that
   * has changed since, only this process's call is removed.
   */
  async withdraw(id: string): Promise<void> {
    const begin = this.#begins.get(id);
    if (!begin) return;
    // A delivery that comes meanwhile waits, so that its own record is not the one that is taken off.
    begin.stored = begin.stored.then(async (stored) => {
      const withdrawn = stored && (await this.#parts.receipts.save(id, stored, {}).catch(() => undefined));
      return void (withdrawn ?? (await recordEnd(this.#parts, id)));
    });
    await begin.stored;
    if (this.#begins.get(id) === begin) this.forget(id);
  }
}
