import type { StreamWrite } from '@tradewind/event-store/port.ts';
import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import { Decoder, type WireMessage } from '@tradewind/messages/codec.ts';
import type { CommandType, Named } from '@tradewind/messages/contract.ts';
import type { Refusal } from '@tradewind/messages/decider.ts';
import type { Envelope, Lineage } from '@tradewind/messages/envelope.ts';
import type { Consumer } from '@tradewind/tasks/port.ts';
import type { Part, PartContext } from '../part.ts';
import { commandSettings, consumeCommands } from '../parts/handler.ts';
import type { DoubtfulCommand, EventCause, Implied } from '../recovery.ts';
import { CommandAnswered, toDetail, type UndoAttributes } from './engine-events.ts';
import { EventWriter } from './own-events.ts';
import {
  decideCommand,
  decideCompensation,
  recordAnswer,
  recordEvent,
  type Answer,
  type Compensation,
  type Receipt,
} from './receipt.ts';

/** Runs the user's code for the commands of one aggregate or worker. */
export interface Executor {
  /** Whether `execute` has side effects that a rolled-back transaction does not undo. */
  readonly actsOutside: boolean;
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
}

interface StoredReceipt {
  revision: number;
  receipt: Receipt;
}

const NO_RECEIPT: StoredReceipt = { revision: 0, receipt: {} };

/**
 * Deduplicates commands before they reach aggregates and workers. It answers a repeated command without a second
 * effect, refuses a command whose compensation arrived first, and passes a compensation on only if there is something
 * to undo. For that it commits a receipt, the record of a command's outcome, with the command's events.
 */
export class Guard {
  readonly #context: PartContext;
  readonly #executors = new Map<string, { command: CommandType; executor: Executor }>();

  constructor(context: PartContext) {
    this.#context = context;
  }

  /**
   * Registers the executor of these commands.
   * @returns a function that starts their consumers
   */
  register(commands: readonly CommandType[], executor: Executor): () => Promise<Consumer[]> {
    for (const command of commands) this.#executors.set(command.definition.type, { command, executor });
    return () =>
      consumeCommands(this.#context, commands, (command, { lineage }, envelope) =>
        executor.inTurn(command, lineage, () =>
          this.#handle({ command, wire: toWire(envelope), executor, lineage, ...this.#receiptOf(envelope) }),
        ),
      );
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
    const stored = await this.#findReceipt({ receiptId: id });
    if (stored.revision > 0) return false;
    const receipt: Receipt = message ? { begun: toWire(message) } : { answer: { outcome: 'accepted' } };
    await this.#save({ receiptId: id }, stored, receipt);
    return true;
  }

  #hasWritten(stream: string): boolean {
    const owns = ({ kind, name }: Part) =>
      (kind === 'aggregate' && stream.startsWith(`${name}-`)) || (kind === 'worker' && stream.startsWith(`${name}:`));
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
   * Handles a guarded command. Most commands are new: the receipt is first assumed to be absent, and the append checks
   * that.
   */
  async #handle(guarded: Guarded, known = guarded.compensation ? undefined : NO_RECEIPT): Promise<void> {
    await retryOnConflict(this.#context.runtime, async (again) =>
      this.#attempt(guarded, (!again && known) || (await this.#findReceipt(guarded)), again),
    );
  }

  async #attempt(guarded: Guarded, stored: StoredReceipt, fresh: boolean): Promise<void> {
    const { compensation } = guarded;
    const decision = compensation ? decideCompensation(stored.receipt, compensation) : decideCommand(stored.receipt);
    switch (decision.type) {
      case 'execute':
        return this.#execute(guarded, stored, fresh);
      case 'answer':
        return this.#commit(guarded, stored, decision.answer, [this.#answerWrite(guarded, decision.answer)]);
      case 'finish':
        await this.#handle(this.#begunCommand(guarded, decision.command), stored);
        return this.#attempt(guarded, await this.#findReceipt(guarded), fresh);
    }
  }

  async #execute(guarded: Guarded, found: StoredReceipt, fresh: boolean): Promise<void> {
    const { command, executor, lineage, compensation, receiptId } = guarded;
    const begins = executor.actsOutside && !compensation && !found.receipt.begun;
    const stored = begins ? await this.#save(guarded, found, { begun: guarded.wire }) : found;
    const undoes = compensation && receiptId;
    const execution = await executor.execute(command, { lineage, undoes, fresh });
    const { write, committed } = execution;
    const answer = toAnswer(execution, executor);
    const own = answer.outcome === 'events' ? [] : [this.#answerWrite(guarded, answer)];
    await this.#commit(guarded, stored, answer, [...(write ? [write] : []), ...own]);
    committed?.();
  }

  async #commit(guarded: Guarded, stored: StoredReceipt, answer: Answer, writes: StreamWrite[]): Promise<void> {
    await this.#save(guarded, stored, recordAnswer(stored.receipt, answer, guarded.compensation), writes);
  }

  async #save(
    { receiptId }: Pick<Guarded, 'receiptId'>,
    { revision }: StoredReceipt,
    receipt: Receipt,
    writes: StreamWrite[] = [],
  ) {
    const level = { name: receiptName(receiptId), expected: revision, data: receipt };
    await this.#context.store.append(writes, { levels: [level] });
    return { revision: revision + 1, receipt };
  }

  async #findReceipt({ receiptId }: Pick<Guarded, 'receiptId'>): Promise<StoredReceipt> {
    const [level] = await this.#context.store.findLevels([receiptName(receiptId)]);
    return level ? { revision: level.revision, receipt: level.data as Receipt } : NO_RECEIPT;
  }

  #answerWrite({ lineage }: Guarded, answer: Answer): StreamWrite {
    const event = new EventWriter(this.#context, lineage.correlationid, lineage).message(CommandAnswered, answer);
    return { stream: `answers:${lineage.correlationid}`, expected: 'any', events: [event] };
  }

  #begunCommand({ receiptId, lineage }: Guarded, wire: WireMessage): Guarded {
    const all = [...this.#executors.values()];
    const command = new Decoder(all.map((each) => each.command)).parse(wire);
    const found = all.find((each) => each.command.type === command.type);
    if (!found) throw new Error(`${wire.type} was decoded, and has no executor`);
    return { command, wire, executor: found.executor, receiptId, lineage: { ...lineage, causationid: receiptId } };
  }
}

/** The guard of a service, which all of its aggregates and workers share. */
export const guard: Part<Guard, never> = {
  kind: 'guard',
  uses: [commandSettings],
  needs: () => ({ store: true, publishes: [CommandAnswered] }),
  create(context) {
    const value = new Guard(context);
    return {
      value,
      recovery: { implied: (event, cause) => value.impliedBy(event, cause), doubt: (command) => value.doubt(command) },
    };
  },
};

function receiptName(commandId: string): string {
  return `receipt:${commandId}`;
}

function toWire({ type, data }: WireMessage): WireMessage {
  return { type, data };
}

function toAnswer({ write, refusal }: Execution, { actsOutside }: Executor): Answer {
  if (refusal) return { outcome: 'rejected', detail: toDetail(`${refusal.code}: ${refusal.message}`) };
  if (write?.events.length) return { outcome: 'events', events: write.events.map(toWire) };
  return { outcome: actsOutside ? 'accepted' : 'done' };
}
