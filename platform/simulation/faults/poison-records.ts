import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PoisonRecordFault } from '../plan/faults.ts';

interface ActivePoison {
  as: PoisonRecordFault['as'];
  /** Called with the machine that reads the first such record. */ read?: (machine: string) => void;
}

/** Added to a type's version, it makes one that no schema knows. */
const FUTURE_VERSION = '99';

/** Orders whose records a consumer group cannot handle at the moment. */
export class PoisonRecords {
  readonly #now = new Map<string, ActivePoison>();
  readonly #ever = new Set<string>();

  begin(group: string, orderId: string, poison: ActivePoison): void {
    this.#now.set(`${group} ${orderId}`, poison);
    this.#ever.add(`${group} ${orderId}`);
  }

  /** As an upgrade of the service does. */
  end(group: string, orderId: string): void {
    this.#now.delete(`${group} ${orderId}`);
  }

  clear(): void {
    this.#now.clear();
  }

  /** Whether the group could not handle the order at any time: only then may it park its records. */
  wasPoisoned(group: string, orderId: string): boolean {
    return this.#ever.has(`${group} ${orderId}`);
  }

  /** A record of the log or of a parking lot, as the group reads it on a machine. */
  read<Holder extends { envelope: Envelope }>(group: string, machine: string, holder: Holder): Holder {
    if (this.#ever.size === 0) return holder;
    const { envelope } = holder;
    const type = envelope.type.endsWith(FUTURE_VERSION)
      ? envelope.type.slice(0, -FUTURE_VERSION.length)
      : envelope.type;
    const poison = this.#now.get(`${group} ${envelope.correlationid}`);
    const newer = poison !== undefined && type.startsWith(`${poison.as}.v`);
    if (newer || poison?.as === 'bug') {
      poison.read?.(machine);
      delete poison.read;
    }
    return { ...holder, envelope: { ...envelope, type: newer ? `${type}${FUTURE_VERSION}` : type } };
  }

  hasBug(group: string, orderId: string): boolean {
    return this.#now.get(`${group} ${orderId}`)?.as === 'bug';
  }
}
