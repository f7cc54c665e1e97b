import type { AppendEffects } from '@tradewind/event-store/port.ts';
import { Decoder, parseWireType, type WireMessage } from '@tradewind/messages/codec.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage, Envelope } from '@tradewind/messages/envelope.ts';
import { outcomeOfError, OutcomeError } from '@tradewind/tasks/command-handler.ts';
import type { PartContext } from '../../parts/part.ts';
import { isOld, type CausedAt } from '../../retention/runtime/late-messages.ts';
import type { WorkerCalls } from '../../workers/runtime/calls.ts';
import { LimitedCall } from '../../workers/runtime/limited-call.ts';
import type { Trial } from '../../workers/runtime/trial.ts';
import type { UndoAttributes } from '../engine-events.ts';
import type { Execution } from '../execution.ts';
import { replacesHandler, type Handling } from '../handling.ts';
import type { Copy } from './deaths.ts';
import type { Executor, Executors } from './executor.ts';
import { toWire, type ReceiptStore, type StoredReceipt } from './receipt-store.ts';
import type { Compensation } from './receipt.ts';

export type InboxRow = NonNullable<AppendEffects['inbox']>;

/** What this process holds for one delivery of a worker's command. */
export interface Watch {
  /** Set for a suspect: how long it may keep other calls out. */
  aloneForMs?: number | undefined;
  /** Takes an ordinary call off the count of the gate. */
  uncount?: () => void;
  trial?: Trial;
  /** Whether the receipt has a record of this call besides `runners`. */
  isRecorded?: boolean;
  /** Whether the worker's code was called. */
  wasCalled?: boolean;
}

/** A command on its way through handle-command.ts. */
export interface Delivered {
  command: Named;
  wire: WireMessage;
  executor: Executor;
  /** Names the executor's part, unless that is written by hand. */
  handling?: Handling | undefined;
  /** For a part that replaces a handler: the message's inbox row, and whether that was found. */
  inbox?: InboxRow;
  isInInbox?: boolean;
  lineage: Lineage;
  /** The id under which the receipt is stored: the command's own id, or that of the command that it undoes. */
  receiptId: string;
  compensation?: Compensation;
  /** For a compensation, the wire type and the sender of the command that it undoes. */
  undone?: { type: string; source: string };
  /** Set if the command runs only so that it can be undone. */
  isBeingUndone?: true;
  /** The result of a worker, which is kept so that a conflict at its commit does not run the worker again. */
  executed?: Execution;
  /** Whether the call for `executed` was confined, so that its result can still be rolled back whole. */
  confined?: boolean;
  /** The receipt in which the sender's commit has recorded that this process begins the call. */
  begun?: StoredReceipt | undefined;
  /** When the delivered message was sent. */
  time: string;
  /** The time by which retention judges the message, if it is so old that its receipt may be gone. */
  oldSince?: string | undefined;
  /** The delivered message and its queue. For a command that runs only to be undone, those are its compensation's. */
  copy: Copy & { queue: string };
  watch: Watch;
  /** Set for a worker with limits. */
  limit: LimitedCall | undefined;
}

/** What all commands of one service share. */
export interface DispatchContext {
  context: PartContext;
  executors: Executors;
  /** The parts of the service's commands, by wire type. */
  handlings: ReadonlyMap<string, Handling>;
  receipts: ReceiptStore;
  calls: WorkerCalls;
}

/** Describes a message of a queue, which has been decoded as `command`. */
export function toDelivered(
  service: DispatchContext,
  decoded: Pick<Delivered, 'command' | 'executor' | 'lineage' | 'copy'>,
  envelope: Envelope & UndoAttributes & CausedAt,
): Delivered {
  const { id, time, source, causedat = time, undoes, undoestype = '', undoesunless = '' } = envelope;
  // A command with a hand-written handler leaves no receipt, so its compensation counts as an ordinary command.
  const receipt =
    undoes !== undefined && service.executors.has(undoestype)
      ? {
          receiptId: undoes,
          compensation: { id, unless: undoesunless.split(' '), inert: inertEventsOf(service, envelope) },
          undone: { type: undoestype, source },
        }
      : { receiptId: id };
  const oldSince = isOld(service.context, causedat) ? causedat : undefined;
  return complete(service, { ...decoded, wire: toWire(envelope), time, oldSince, ...receipt });
}

function inertEventsOf({ executors }: DispatchContext, { undoestype = '', undoesdone }: UndoAttributes) {
  const done = undoesdone?.split(' ');
  return done && executors.get(undoestype)?.executor.unfolded?.filter((type) => !done.includes(type));
}

/** Describes the command that a compensation has found begun in its receipt. */
export function begunCommandOf(
  service: DispatchContext,
  { receiptId, lineage, time, copy }: Delivered,
  wire: WireMessage,
): Delivered {
  const all = [...service.executors.values()];
  const command = new Decoder(all.map((each) => each.command)).check(wire);
  const found = all.find((each) => each.command.type === command.type);
  if (!found) throw new Error(`${wire.type} was decoded, and has no executor`);
  const ofCommand = { ...lineage, causationid: receiptId };
  return complete(service, {
    command,
    wire,
    executor: found.executor,
    receiptId,
    time,
    copy,
    lineage: ofCommand,
    isBeingUndone: true,
  });
}

/** Names a begun command in its error, which would otherwise be shown as the error of the compensation. */
export function blameBegun({ command }: Delivered, error: unknown): unknown {
  const outcome = outcomeOfError(error);
  if (outcome.type === 'done' || (error instanceof OutcomeError && !('cause' in error))) return error;
  const reason = `${outcome.reason} (from ${command.type}, which must end before it is undone)`;
  return new OutcomeError({ ...outcome, reason }, { cause: error instanceof OutcomeError ? error.cause : error });
}

/** Returns the inbox row that a handler writes for a command, which has this wire type. */
export function inboxRowOf({ executors }: DispatchContext, type: string, messageId: string): InboxRow {
  return { consumer: executors.get(type)?.command.queue ?? '', messageId };
}

/** Adds what follows from the command's part. */
function complete(service: DispatchContext, delivered: Omit<Delivered, 'limit' | 'watch'>): Delivered {
  const { calls, context, handlings } = service;
  const { limited } = delivered.executor;
  const { type } = parseWireType(delivered.wire.type);
  const handling = handlings.get(type);
  return {
    ...delivered,
    handling,
    watch: {},
    ...(replacesHandler(handling) && { inbox: inboxRowOf(service, type, delivered.lineage.causationid) }),
    limit: limited && new LimitedCall(limited, delivered, calls, context.runtime),
  };
}
