import type { StreamWrite } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { Decoder, type WireMessage } from '@tradewind/messages/codec.ts';
import type { CommandType, Named } from '@tradewind/messages/contract.ts';
import type { Refusal } from '@tradewind/messages/decider.ts';
import type { Envelope, Lineage } from '@tradewind/messages/envelope.ts';
import type { Consumer, RetryPolicy } from '@tradewind/tasks/port.ts';
import type { Part, PartContext } from '../../part.ts';
import { commandSettings, consumeCommands } from '../../parts/handler.ts';
import type { DoubtfulCommand, EventCause, Implied } from '../../recovery.ts';
import { WorkerCalls } from '../workers/calls.ts';
import { workerErrors } from '../workers/errors.ts';
import { LimitedCall } from '../workers/limited-call.ts';
import type { Limited } from '../workers/limiter.ts';
import { afterFailure, checkWaitIsOver } from '../workers/retries.ts';
import { Slots } from '../workers/slots.ts';
import { CommandAnswered, toDetail, type UndoAttributes } from '../../commands/engine-events.ts';
import { EventWriter } from '../../commands/own-events.ts';
import {
  decideCommand,
  decideCompensation,
  recordAnswer,
  recordBegun,
  recordEvent,
  withoutRunner,
  type Answer,
  type Compensation,
  type Receipt,
  type ReceiptDecision,
  type RecordedAnswer,
} from './receipt.ts';
import { NO_RECEIPT, receiptName, receiptSettings, ReceiptStore, toWire, type StoredReceipt } from './receipt-store.ts';

/** Runs the user's code for the commands of one aggregate or worker. */
export interface Executor {
  /** Whether `execute` has side effects that a rolled-back transaction does not undo. */
  readonly actsOutside: boolean;
  /** For a worker with limits: its limiter, and the function that finds a command's key. */
  readonly limited?: Limited | undefined;
  /** For a worker: the retries that replace those of its queue. */
  readonly retry?: RetryPolicy | undefined;
  /**
   * Runs `work` after earlier commands for the same stream have finished, so that they do not conflict in the store.
   */
  inTurn<T>(command: Named, lineage: Lineage, work: () => Promise<T>): Promise<T>;
  execute(command: Named, context: ExecutionContext): Promise<Execution>;
}

export interface ExecutionContext {
  /** The lineage for the resulting events. Its `causationid` is the id of the command. */
  lineage: Lineage;
  /** The id of the command that this one undoes. */
  undoes?: string | undefined;
  /** Whether to load the state from the store instead of using the cached one. */
  fresh: boolean;
  /** For an executor that acts outside: called if the user's code ends after `execute` has stopped waiting for it. */
  onLateEnd?(): void;
}

/**
 * The result of a command, not committed yet. A write without events only checks that the stream is still at the
 * version on which the command was decided.
 */
export interface Execution {
  write?: StreamWrite;
  refusal?: Refusal;
  committed?(): void;
}

/** A command that the guard is processing. */
interface Guarded {
  command: Named;
  wire: WireMessage;
  executor: Executor;
  lineage: Lineage;
  /** The id under which the receipt is stored: the command's own id, or that of the command that it undoes. */
  receiptId: string;
  compensation?: Compensation;
  /** The result of a worker, which is kept so that a conflict at its commit does not run the worker again. */
  executed?: Execution;
  /** When the delivered message was sent. */
  time: string;
  /** Set for a worker with limits. */
  limit: LimitedCall | undefined;
}

/** Why a compensation cannot be handled yet: its command may still run, or has begun and must be finished. */
type Hindrance = { type: 'running' } | Extract<ReceiptDecision, { type: 'finish' }>;

/** A compensation that has to wait goes back to its queue until it is this old. Its saga has sent another by then. */
const WAITS_IN_QUEUE_MS = 300_000;

/**
 * Deduplicates commands before they reach aggregates and workers. It answers a repeated command without a second
 * effect, refuses a command whose compensation arrived first, and passes a compensation on only if there is something
 * to undo, and no worker still does it. For that it commits a receipt, the record of a command's outcome, with the
 * command's events.
 */
export class Guard {
  /** The calls that the service's workers run in this process. */
  readonly calls: WorkerCalls;
  readonly #context: PartContext;
  readonly #receipts: ReceiptStore;
  readonly #slots: Slots;
  readonly #executors = new Map<string, { command: CommandType; executor: Executor }>();

  constructor(context: PartContext) {
    this.#context = context;
    this.calls = new WorkerCalls(context);
    this.#receipts = new ReceiptStore(context, context.use(receiptSettings).RECEIPTS);
    this.#slots = new Slots(context.use(commandSettings).PREFETCH);
  }

  /**
   * Registers the executor of these commands.
   * @returns a function that starts their consumers
   */
  register(commands: readonly CommandType[], executor: Executor): () => Promise<Consumer[]> {
    for (const command of commands) this.#executors.set(command.definition.type, { command, executor });
    return async () => {
      this.calls.start();
      executor.limited?.limiter.start();
      const consumers = await consumeCommands(
        this.#context,
        commands,
        async (command, { lineage, inbox }, envelope) => {
          const { time } = envelope;
          const wire = toWire(envelope);
          const guarded = this.#withLimit({ command, wire, executor, lineage, time, ...this.#receiptOf(envelope) });
          const deliver = () => this.#deliver(guarded, inbox.consumer);
          if (!executor.actsOutside) return deliver();
          if ((await this.#slots.take(envelope, deliver)) === 'handled') return;
          // The first copy may only be waiting for a limit, so this one is no sign of a slow call. It stays in the queue.
          if (guarded.limit) throw guarded.limit.postponed();
          this.calls.noteResent(envelope.id);
        },
      );
      // The last of the list stops first, so no consumer waits for a call that never returns.
      return [
        { stop: async () => executor.limited?.limiter.leave() },
        ...consumers,
        { stop: async () => this.#stop() },
      ];
    };
  }

  /** For an event that a recovery copies back from the log, returns the update of its command's receipt. */
  impliedBy(event: Envelope, { commandId, undoes }: EventCause): Implied {
    if (commandId === undefined || !this.#hasWritten(event.subject)) return {};
    const undone = undoes && this.#executors.has(undoes.type) ? undoes.id : undefined;
    const compensation = undone === undefined ? undefined : { id: commandId, unless: [] };
    const data = (before: unknown) => recordEvent(before ?? {}, toWire(event), compensation);
    return { levels: [{ name: receiptName(undone ?? commandId), data }] };
  }

  /**
   * Notes that a worker may have run a command whose receipt a restore has lost, so that the worker also gets the
   * command's compensation. If the command's data is known, the command is run again before the compensation.
   * @returns whether a worker handles the command, and the command had no receipt.
   */
  async doubt({ id, type, message }: DoubtfulCommand): Promise<boolean> {
    if (!this.#executors.get(type)?.executor.actsOutside) return false;
    const stored = await this.#receipts.find(id);
    if (stored.revision > 0) return false;
    const receipt: Receipt = message ? { begun: toWire(message) } : { answer: { outcome: 'accepted' } };
    await this.#receipts.save(id, stored, receipt);
    return true;
  }

  #stop(): void {
    this.calls.stop();
    for (const { executor } of this.#executors.values()) executor.limited?.limiter.stop();
  }

  #hasWritten(stream: string): boolean {
    const owns = ({ kind, storedAs: name }: Part) =>
      (kind === 'aggregate' && stream.startsWith(`${name}-`)) ||
      ((kind === 'worker' || kind === 'webhook') && stream.startsWith(`${name}:`));
    return stream.startsWith('answers:') || this.#context.parts.some(owns);
  }

  /**
   * Finds the receipt that applies to a message. A command with a hand-written handler leaves no receipt, so its
   * compensation counts as an ordinary command.
   */
  #receiptOf({ id, undoes, undoestype = '', undoesunless = '' }: Envelope & UndoAttributes) {
    if (undoes === undefined || !this.#executors.has(undoestype)) return { receiptId: id };
    return { receiptId: undoes, compensation: { id, unless: undoesunless.split(' ') } };
  }

  /**
   * Handles a delivered command. A compensation first finishes a command that has begun, outside of its executor's
   * turn, so that a worker that hangs holds up no aggregate.
   */
  async #deliver(guarded: Guarded, queue: string): Promise<void> {
    const { command, executor, lineage, receiptId, time } = guarded;
    for (;;) {
      const hindrance = await executor.inTurn(command, lineage, () => this.#handle(guarded));
      if (!hindrance) return;
      if (hindrance.type === 'running') break;
      const finish = async () => void (await this.#handle(this.#begunCommand(guarded, hindrance.command), false));
      if (!(await this.#slots.lend(queue, receiptId, finish))) break;
    }
    if (this.#context.runtime.clock.now() - Date.parse(time) < WAITS_IN_QUEUE_MS)
      throw workerErrors.error(
        'worker-unavailable',
        `the compensation waits for the worker that runs for ${receiptId}`,
      );
  }

  /**
   * Handles a guarded command.
   * @param mayBeNew most commands are new: the receipt is first assumed to be absent, and the append checks that. A
   * worker with limits reads the receipt first, so that a repeated command does not wait for them.
   */
  async #handle(guarded: Guarded, mayBeNew = !guarded.compensation && !guarded.limit): Promise<Hindrance | undefined> {
    try {
      const result = await retryOnConflict(this.#context.runtime, async (again) =>
        this.#attempt(guarded, mayBeNew && !again ? NO_RECEIPT : await this.#receipts.find(guarded.receiptId), again),
      );
      return result === 'already-handled' ? undefined : result;
    } finally {
      guarded.limit?.release();
    }
  }

  async #attempt(guarded: Guarded, stored: StoredReceipt, fresh: boolean): Promise<Hindrance | undefined> {
    const { compensation, receiptId, lineage } = guarded;
    const decision = compensation ? decideCompensation(stored.receipt, compensation) : decideCommand(stored.receipt);
    if (compensation && (await this.calls.mayBeRunning(receiptId, stored.receipt.runners))) return { type: 'running' };
    if (decision.type === 'finish') return decision;
    if (decision.type === 'answer') {
      const answer = await this.#receipts.toAnswer(lineage.causationid, decision.answer);
      await this.#commit(guarded, stored, decision.answer, [this.#answerWrite(guarded, answer)]);
      return undefined;
    }
    return this.#executeWhenAllowed(guarded, stored, fresh);
  }

  /** A command that has waited for a limit is decided again: its compensation may have come, with nothing to undo. */
  async #executeWhenAllowed(guarded: Guarded, stored: StoredReceipt, fresh: boolean): Promise<Hindrance | undefined> {
    const { limit, executed, receiptId } = guarded;
    const { backoff } = stored.receipt;
    if (backoff && !executed) checkWaitIsOver(backoff, this.#context.runtime.clock.now());
    if (limit && !executed && (await limit.admit(stored.receipt)) === 'waited')
      return this.#attempt(guarded, await this.#receipts.find(receiptId), fresh);
    return void (await this.#execute(guarded, stored, fresh));
  }

  #withLimit(delivered: Omit<Guarded, 'limit'>): Guarded {
    const { limited } = delivered.executor;
    return { ...delivered, limit: limited && new LimitedCall(limited, delivered, this.calls, this.#context.runtime) };
  }

  async #execute(guarded: Guarded, found: StoredReceipt, fresh: boolean): Promise<void> {
    const { executor, compensation, executed } = guarded;
    const begins = executor.actsOutside && !compensation && !executed;
    const stored = begins ? await this.#begin(guarded, found) : found;
    const execution = executed ?? (await this.#run(guarded, stored.receipt, fresh));
    if (execution.refusal) await this.#checkRefusalIsFinal(guarded, stored);
    const { write, committed } = execution;
    if (write?.events.length) await this.#commit(guarded, stored, this.#receipts.toRecorded(write), [write]);
    else {
      const answer = toEventlessAnswer(execution, executor);
      await this.#commit(guarded, stored, answer, [...(write ? [write] : []), this.#answerWrite(guarded, answer)]);
    }
    committed?.();
  }

  /**
   * A rejected step is not undone, so a worker's refusal does not count while an earlier call may still take effect.
   * @throws CodedError `worker-unavailable`
   */
  async #checkRefusalIsFinal(guarded: Guarded, { receipt }: StoredReceipt): Promise<void> {
    const { receiptId, compensation, executor } = guarded;
    if (!executor.actsOutside || compensation || !(await this.calls.mayBeRunning(receiptId, receipt.runners))) return;
    await this.#recordEnd(receiptId);
    throw workerErrors.error('worker-unavailable', `${receiptId} was refused while an earlier call for it still runs`);
  }

  /** Records that this process is about to act outside, before it does. */
  #begin({ receiptId, wire }: Guarded, stored: StoredReceipt): Promise<StoredReceipt> {
    const runner = { process: this.calls.process, at: this.#context.runtime.clock.now() };
    return this.#receipts.save(receiptId, stored, recordBegun(stored.receipt, wire, runner));
  }

  async #run(guarded: Guarded, { backoff }: Receipt, fresh: boolean): Promise<Execution> {
    const { command, executor, lineage, compensation, receiptId, limit } = guarded;
    const context = { lineage, undoes: compensation && receiptId, fresh };
    if (!executor.actsOutside) return executor.execute(command, context);
    const onEnd = async () => void (compensation ?? (await this.#recordEnd(receiptId)));
    try {
      const call = () => executor.execute(command, { ...context, onLateEnd: () => void onEnd() });
      return (guarded.executed = await (limit ? limit.run(call) : call()));
    } catch (error) {
      const { clock, random } = this.#context.runtime;
      const next = afterFailure(error, backoff ?? {}, { policy: executor.retry, now: clock.now(), random });
      await (next ? this.#recordEnd(receiptId, { backoff: next.backoff }) : onEnd());
      throw next?.error ?? error;
    }
  }

  /**
   * Records that this process runs no call for a command any more, and the wait before the next call. If that fails, the
   * command's compensation only waits longer, and the attempt is not counted.
   */
  async #recordEnd(receiptId: string, next?: Pick<Receipt, 'backoff'>): Promise<void> {
    await retryOnConflict(this.#context.runtime, async () => {
      const stored = await this.#receipts.find(receiptId);
      const receipt = this.#withoutEndedCalls(receiptId, next ? { ...stored.receipt, ...next } : stored.receipt);
      if (receipt !== stored.receipt) await this.#receipts.save(receiptId, stored, receipt);
    }).catch(() => undefined);
  }

  #withoutEndedCalls(receiptId: string, receipt: Receipt): Receipt {
    return receipt.runners && !this.calls.isRunning(receiptId) ? withoutRunner(receipt, this.calls.process) : receipt;
  }

  async #commit(guarded: Guarded, stored: StoredReceipt, answer: RecordedAnswer, writes: StreamWrite[]): Promise<void> {
    const { receiptId, compensation } = guarded;
    const receipt = this.#withoutEndedCalls(receiptId, recordAnswer(stored.receipt, answer, compensation));
    await this.#receipts.save(receiptId, stored, receipt, writes);
  }

  #answerWrite({ lineage }: Guarded, answer: Answer): StreamWrite {
    const event = new EventWriter(this.#context, lineage.correlationid, lineage).message(CommandAnswered, answer);
    return { stream: `answers:${lineage.correlationid}`, expected: 'any', events: [event] };
  }

  #begunCommand({ receiptId, lineage, time }: Guarded, wire: WireMessage): Guarded {
    const all = [...this.#executors.values()];
    const command = new Decoder(all.map((each) => each.command)).check(wire);
    const found = all.find((each) => each.command.type === command.type);
    if (!found) throw new Error(`${wire.type} was decoded, and has no executor`);
    const ofCommand = { ...lineage, causationid: receiptId };
    return this.#withLimit({ command, wire, executor: found.executor, receiptId, time, lineage: ofCommand });
  }
}

/** The guard of a service, which all of its aggregates and workers share. */
export const guard: Part<Guard, never> = {
  kind: 'guard',
  uses: [commandSettings, receiptSettings],
  needs: () => ({ store: true, publishes: [CommandAnswered] }),
  create(context) {
    const value = new Guard(context);
    return {
      value,
      recovery: { implied: (event, cause) => value.impliedBy(event, cause), doubt: (command) => value.doubt(command) },
    };
  },
};

function toEventlessAnswer({ refusal }: Execution, { actsOutside }: Executor): Answer {
  if (refusal) return { outcome: 'rejected', detail: toDetail(`${refusal.code}: ${refusal.message}`) };
  return { outcome: actsOutside ? 'accepted' : 'done' };
}
