import { parseWireType, type KnownMessage } from '@tradewind/messages/codec.ts';

const ENGINE = 'tradewind.engine.';

/** Tells how the code of one process relates to the types of the events that its consumer group meets. */
export class ReadTypes {
  /** The types that the process reads, without their versions. */
  readonly own: string[];
  readonly #versions: Map<string, number>;
  /** All types of the contracts that the process reads from. */
  readonly #known: Set<string>;

  constructor(events: readonly Pick<KnownMessage, 'definition'>[]) {
    const definitions = events.map(({ definition }) => definition);
    this.#versions = new Map(definitions.map(({ type, version }) => [type, version]));
    this.#known = new Set(definitions.flatMap(({ type, siblings = [] }) => [type, ...siblings]));
    this.own = [...this.#versions.keys()];
  }

  canRead(wireType: string): boolean {
    const { type, version } = parseWireType(wireType);
    return type.startsWith(ENGINE) || version <= (this.#versions.get(type) ?? 0);
  }

  /** Returns an event's type if the code of this process has never heard of it. Another release may read it. */
  foreignTypeOf(wireType: string): string | undefined {
    const { type } = parseWireType(wireType);
    return this.#known.has(type) || type.startsWith(ENGINE) ? undefined : type;
  }
}
