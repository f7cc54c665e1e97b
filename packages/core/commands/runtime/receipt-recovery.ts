import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import type { Part } from '../../parts/part.ts';
import type { DoubtfulCommand, EventCause, Implied } from '../../parts/recovery.ts';
import type { UndidAttribute } from '../engine-events.ts';
import { replacesHandler, type Handling } from '../handling.ts';
import { isUntouched } from './cancellation.ts';
import { inboxRowOf, type DispatchContext, type InboxRow } from './delivered.ts';
import { toWire, receiptLevels } from './receipt-store.ts';
import { recordEvent, type Receipt } from './receipt.ts';

/** Rebuilds the receipts that a restore of the service's database has lost. */
export class ReceiptRecovery {
  readonly #parts: DispatchContext;

  constructor(parts: DispatchContext) {
    this.#parts = parts;
  }

  /** For an event that a recovery copies back from the log, returns the update of its command's receipt, and its inbox rows. */
  impliedBy(event: Envelope & UndidAttribute, { commandId, commandType, undoes }: EventCause): Implied {
    if (commandId === undefined) return {};
    const inbox = this.#inboxRowsOf([commandId, event.undid ?? []].flat());
    const writer = this.#findWriter(event.subject, commandType);
    if (!writer) return { inbox };
    const undone = undoes && this.#parts.executors.has(undoes.type) ? undoes.id : event.undid;
    const compensation = undone === undefined ? undefined : { id: commandId, unless: [] };
    const named = !compensation && writer.handling && { by: writer.handling };
    const data = (before: unknown) => recordEvent({ ...named, ...asRecord(before) }, toWire(event), compensation);
    return { inbox, levels: [{ name: receiptLevels.nameOf(undone ?? commandId), data }] };
  }

  /**
   * Notes that a worker may have run a command whose receipt a restore has lost, so that the worker also gets the
   * command's compensation. If the command's data is known, the command is run again before the compensation.
   * The writes of a confined worker are lost with its receipt, so they need no compensation.
   * @returns whether a worker may have acted outside for the command, and no receipt said so.
   */
  async doubt({ id, type, message }: DoubtfulCommand): Promise<boolean> {
    const executor = this.#parts.executors.get(type)?.executor;
    if (!executor?.actsOutside || executor.isConfined?.()) return false;
    const stored = await this.#parts.receipts.find(id);
    if (stored.revision > 0 && !stored.receipt.confined && !isUntouched(stored.receipt)) return false;
    const receipt: Receipt = message ? { begun: toWire(message) } : { answer: { outcome: 'accepted' } };
    await this.#parts.receipts.save(id, stored, receipt);
    return true;
  }

  /** An event does not always show its command's type, so each queue that a handler had gets the rows. */
  #inboxRowsOf(commandIds: string[]): InboxRow[] {
    return [...this.#parts.handlings]
      .filter(([, handling]) => replacesHandler(handling))
      .flatMap(([type]) => commandIds.map((id) => inboxRowOf(this.#parts, type, id)));
  }

  /** Returns the worker of a command, if the stream is that of an aggregate to which the worker can report. */
  #findReporter(stream: string, commandType: string | undefined): Part | undefined {
    const { parts, contract } = this.#parts.context;
    const isItsAggregate = ({ kind, storedAs }: Part) => kind === 'aggregate' && stream.startsWith(`${storedAs}-`);
    return parts.find(
      (part) =>
        part.kind === 'worker' &&
        part.uses?.some(isItsAggregate) &&
        part.needs?.(contract).handles?.some(({ definition }) => definition.type === commandType),
    );
  }

  /** Returns the part that writes a stream, or an empty object for the runtime's answers. */
  #findWriter(stream: string, commandType: string | undefined): { handling?: Handling } | undefined {
    const owns = ({ kind, storedAs: name }: Part) =>
      (kind === 'aggregate' && stream.startsWith(`${name}-`)) ||
      (['worker', 'webhook', 'source'].includes(kind) && stream.startsWith(`${name}:`));
    return stream.startsWith('answers:')
      ? {}
      : (this.#findReporter(stream, commandType) ??
          this.#parts.context.parts.find(owns) ??
          this.#findFormerWorker(stream));
  }

  /** A worker's streams are named after its command, which a later release may have given to an aggregate. */
  #findFormerWorker(stream: string): { handling: Handling } | undefined {
    const commands = [...this.#parts.executors.values()].map(({ command }) => command.formerly ?? command.type);
    return commands.some((name) => stream.startsWith(`${kebabCase(name)}:`))
      ? { handling: { part: 'worker' } }
      : undefined;
  }
}
