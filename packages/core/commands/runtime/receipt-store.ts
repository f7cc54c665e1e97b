import type { PlannedAppend } from '@tradewind/event-store/joint-append.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import type { EventStore, StreamWrite } from '@tradewind/event-store/port.ts';
import type { WireMessage } from '@tradewind/messages/codec.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import type { Answer, Receipt, RecordedAnswer } from './receipt.ts';

export interface StoredReceipt {
  revision: number;
  receipt: Receipt;
}

export const NO_RECEIPT: StoredReceipt = { revision: 0, receipt: {} };

/** The receipts, by the ids of their commands. */
export const receiptLevels = new TypedLevels<Receipt>('receipt', {});

/** Returns a message as a receipt embeds it. It keeps its tenant, whose keys seal its personal fields. */
export function toWire({ type, data, tenant }: WireMessage): WireMessage {
  return { type, data, ...tenantField(tenant) };
}

/** Returns an answer that has only the types of its events, and their place in a stream. */
export function referTo(place: NonNullable<RecordedAnswer['place']>, events: { type: string }[]): RecordedAnswer {
  return { outcome: 'events', events: events.map(({ type }) => ({ type, data: undefined })), place };
}

/** Keeps the receipts of a service, as levels of its event store. */
export class ReceiptStore {
  readonly #context: { readonly store: EventStore };

  constructor(context: { readonly store: EventStore }) {
    this.#context = context;
  }

  async find(commandId: string): Promise<StoredReceipt> {
    const { revision, data } = await receiptLevels.read(this.#context.store, commandId);
    return { revision, receipt: data };
  }

  /**
   * Replaces a receipt, in one commit with these writes.
   * @throws CodedError `stream-conflict` if the receipt has changed since it was read
   */
  async save(
    commandId: string,
    stored: StoredReceipt,
    receipt: Receipt,
    writes: StreamWrite[] = [],
  ): Promise<StoredReceipt> {
    const { store, effects } = this.toAppend(commandId, stored, receipt);
    await store.append(writes, effects);
    return { revision: stored.revision + 1, receipt };
  }

  /** Returns the append that replaces a receipt, together with these writes. */
  toAppend(
    commandId: string,
    { revision }: StoredReceipt,
    receipt: Receipt,
    writes: StreamWrite[] = [],
  ): PlannedAppend {
    const level = receiptLevels.toChange(revision, receipt, commandId);
    return { store: this.#context.store, writes, effects: { levels: [level] } };
  }

  /** Returns the answer that a receipt keeps for the events of a write. */
  toRecorded({ stream, expected, events }: StreamWrite): RecordedAnswer {
    return referTo({ stream, after: expected === 'any' ? 0 : expected }, events);
  }

  /**
   * Returns the answer to give to a repeated command, with the events that its receipt refers to. A stored
   * receipt without a `place` has copies of them.
   */
  async toAnswer(commandId: string, { place, ...answer }: RecordedAnswer): Promise<Answer> {
    delete answer.withdrawn;
    if (!place || answer.outcome !== 'events') return answer;
    const [loaded] = await this.#context.store.load([place]);
    const caused = loaded?.events.filter(({ causationid }) => causationid === commandId) ?? [];
    return { outcome: 'events', events: caused.slice(0, answer.events.length).map(toWire) };
  }
}
