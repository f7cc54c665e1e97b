import { parseWireType, type KnownMessage } from '@tradewind/messages/codec.ts';
import { isUnreadable } from '../unreadable.ts';
import type { LogRecord } from '../port.ts';

const ENGINE = 'tradewind.engine.';

/** How long a process relies on what it has last read of its group's types. Its redriver reads them when they change. */
export const TYPES_FRESH_MS = 1_500;

/** The types of events that one process reads, beside those that any process of its consumer group reads. */
export class ReadTypes {
  /** The types that the process reads, without their versions. */
  readonly own: string[];
  readonly #versions: Map<string, number>;
  #ofGroup = { types: [] as readonly string[], at: -Infinity };

  constructor(events: readonly Pick<KnownMessage, 'definition'>[]) {
    this.#versions = new Map(events.map(({ definition }) => [definition.type, definition.version]));
    this.own = [...this.#versions.keys()];
  }

  /** @param at when the types were asked for. */
  learn(types: readonly string[], at: number): void {
    this.#ofGroup = { types, at };
  }

  get ofGroup(): readonly string[] {
    return this.#ofGroup.types;
  }

  canRead(wireType: string): boolean {
    const { type, version } = parseWireType(wireType);
    return type.startsWith(ENGINE) || version <= (this.#versions.get(type) ?? 0);
  }

  /** Returns an event's type if this process has no use for it. Another release may read it. */
  unreadTypeOf(record: Pick<LogRecord, 'envelope'>): string | undefined {
    const { type } = parseWireType(record.envelope.type);
    return this.#versions.has(type) || type.startsWith(ENGINE) || isUnreadable(record) ? undefined : type;
  }

  isForOthers(record: LogRecord): boolean {
    const type = this.unreadTypeOf(record);
    return type !== undefined && this.ofGroup.includes(type);
  }

  /** Whether the group's types must be read again before `isForOthers` can judge a record, as after a rest. */
  isOutdatedFor(record: LogRecord, now: number): boolean {
    return now - this.#ofGroup.at >= TYPES_FRESH_MS && this.unreadTypeOf(record) !== undefined;
  }
}
