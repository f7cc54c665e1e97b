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
  /** The types in the contracts of those events. Any other type comes from a newer release. */
  readonly #ofContracts: Set<string>;
  /** When this process has first met each such type. */
  readonly #firstMet = new Map<string, number>();
  #ofGroup = { types: [] as readonly string[], at: -Infinity };

  constructor(events: readonly Pick<KnownMessage, 'definition'>[]) {
    this.#versions = new Map(events.map(({ definition }) => [definition.type, definition.version]));
    this.own = [...this.#versions.keys()];
    this.#ofContracts = new Set(events.flatMap(({ definition }) => definition.siblings ?? []));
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

  /**
   * Whether the group's types must be read again before `isForOthers` can judge a record: after a rest, and at the first record of
   * a new type, since its release may publish that as soon as it has started.
   */
  isOutdatedFor(record: LogRecord, now: number): boolean {
    const type = this.unreadTypeOf(record);
    if (type === undefined) return false;
    if (!this.#ofContracts.has(type) && !this.#firstMet.has(type)) this.#firstMet.set(type, now);
    const { at } = this.#ofGroup;
    return now - at >= TYPES_FRESH_MS || at < (this.#firstMet.get(type) ?? -Infinity);
  }
}
