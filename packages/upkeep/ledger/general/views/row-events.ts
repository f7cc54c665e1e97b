import { partitionName } from '@tradewind/core/views/store/port.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { AuditContext } from '../../audit.ts';
import type { StateTable } from '../../tables.ts';
import type { Lane } from './interleavings.ts';

/**
 * Stores the events of some view rows. Each event is a separate table entry that can be spilled to disk, since one row
 * may have more events than fit into memory.
 */
export class RowEvents {
  /** For each row, how many events each partition has. */
  readonly #counts: StateTable<Record<string, number>>;
  readonly #events: StateTable<Envelope>;

  constructor(context: Pick<AuditContext, 'table'>) {
    this.#counts = context.table();
    this.#events = context.table();
  }

  add(key: string, record: LogRecord): void {
    const partition = partitionName(record);
    const counts = this.#counts.get(key) ?? {};
    const index = counts[partition] ?? 0;
    this.#events.set(`${partition} ${index} ${key}`, record.envelope);
    this.#counts.set(key, { ...counts, [partition]: index + 1 });
  }

  /** Returns a row's events, as one lane for each partition. */
  of(key: string): Lane[] {
    return Object.entries(this.#counts.get(key) ?? {}).map(([partition, length]) => ({
      length,
      at: (index) => (index < length ? this.#events.get(`${partition} ${index} ${key}`) : undefined),
    }));
  }
}
