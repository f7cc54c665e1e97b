import type { AppendEffects } from '@tradewind/event-store/port.ts';
import { Decoder, parseWireType, type WireMessage } from '@tradewind/messages/codec.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Lineage, Envelope } from '@tradewind/messages/envelope.ts';
import { withOwner, type OwnerAttributes } from '../owner.ts';
import type { PartContext } from '../../parts/part.ts';
import { isOld, type CausedAt } from '../../retention/runtime/late-messages.ts';
import type { BacklogAttributes, UndoAttributes } from '../engine-events.ts';
import { replacesHandler, type Handling } from '../handling.ts';
import type { Turn } from './backlog/turn.ts';
import type { Copy } from './deaths.ts';
import type { Executors, ExecutorTraits } from './executor.ts';
import { toWire, type ReceiptStore } from './receipt-store.ts';
import type { Compensation } from './receipt.ts';

export type InboxRow = NonNullable<AppendEffects['inbox']>;

/** What is known of a command when it is delivered. None of this changes: life-cycle.ts has the states. */
export interface Delivered {
  readonly command: Named;
  readonly wire: WireMessage;
  readonly executor: ExecutorTraits;
  /** Names the executor's part, unless that is written by hand. */
  readonly handling?: Handling | undefined;
  /** For a part that replaces a handler: the message's inbox row. */
  readonly inbox?: InboxRow;
  readonly lineage: Lineage;
  /** The id under which the receipt is stored: the command's own id, or that of the command that it undoes. */
  readonly receiptId: string;
  readonly compensation?: Compensation;
  /** For a compensation, the wire type and the sender of the command that it undoes. */
  readonly undone?: { type: string; source: string };
  /** Set for a redriven command whose key has gone on without it. */
  readonly isLate?: boolean | undefined;
  /** What the backlog of a worker allows this delivery. */
  readonly turn?: Turn | undefined;
  /** When the delivered message was sent. */
  readonly time: string;
  /** The time by which retention judges the message, if it is so old that its receipt may be gone. */
  readonly oldSince?: string | undefined;
  /** The delivered message and its queue. For a command that runs only to be undone, those are its compensation's. */
  readonly copy: Copy & { queue: string };
}

/** Takes the commands of one aggregate or worker to their answers. */
export interface Executor extends ExecutorTraits {
  /** If it returns, the message is acknowledged. If it throws, the queue delivers the message again. */
  handle(delivered: Delivered): Promise<void>;
  /**
   * Sees to it that a command which its compensation has found begun is run, so that it can be undone.
   * @returns whether it has been run
   */
  finish(begun: Delivered): Promise<boolean>;
}

/** The workers of a service, as the commands of any of its parts see them. */
export interface Workers {
  readonly calls: {
    /** The id by which a receipt names this process. */
    readonly process: string;
    isRunning(commandId: string): boolean;
    mayBeRunning(commandId: string, runners?: Record<string, number>): Promise<boolean>;
  };
  /** Takes back the record of a call that has not begun, so that a command is not run only to be undone. */
  withdrawHandOver(commandId: string): Promise<void>;
  start(): void;
  /** Sends the commands back to their queues whose calls have not begun. */
  stopWaiting(): void;
  /** Limits the wait for the running calls. A call is aborted once it is `abortAtAgeMs` old. */
  stop(abortAtAgeMs?: number): void;
}

/** What all commands of one service share. */
export interface DispatchContext<Pool extends Workers = Workers> {
  context: PartContext;
  executors: Executors<Executor>;
  /** The parts of the service's commands, by wire type. */
  handlings: ReadonlyMap<string, Handling>;
  receipts: ReceiptStore;
  workers: Pool;
}

/** Describes a message of a queue, which has been decoded as `command`. */
export function toDelivered(
  service: DispatchContext,
  decoded: Pick<Delivered, 'command' | 'executor' | 'lineage' | 'copy' | 'turn'>,
  envelope: Envelope & UndoAttributes & CausedAt & BacklogAttributes & OwnerAttributes,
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
  const command = withOwner(decoded.command, envelope);
  return complete(service, {
    ...decoded,
    command,
    wire: toWire(envelope),
    time,
    oldSince,
    isLate: envelope.late,
    ...receipt,
  });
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
): Delivered & { executor: Executor } {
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
  });
}

/** Returns the inbox row that a handler writes for a command, which has this wire type. */
export function inboxRowOf({ executors }: DispatchContext, type: string, messageId: string): InboxRow {
  return { consumer: executors.get(type)?.command.queue ?? '', messageId };
}

/** Adds what follows from the command's part. */
function complete<Given extends Delivered>(service: DispatchContext, delivered: Given): Given {
  const { type } = parseWireType(delivered.wire.type);
  const handling = service.handlings.get(type);
  return {
    ...delivered,
    handling,
    ...(replacesHandler(handling) && { inbox: inboxRowOf(service, type, delivered.lineage.causationid) }),
  };
}
