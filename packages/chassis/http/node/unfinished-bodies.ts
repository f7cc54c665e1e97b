/** The bytes that one server holds of request bodies that have not arrived in full, unless a setting says otherwise. */
export const DEFAULT_UNFINISHED_BYTES = 64 * 1024 * 1024;
/** What a chunk costs beside its content. Without this, a body that arrives byte by byte would count for too little. */
const CHUNK_OVERHEAD = 200;

interface Body {
  bytes: number;
  drop(): void;
}

/**
 * Bounds the memory of the bodies that a server is reading, whose senders are not known yet. At the limit, the address
 * that holds the most loses its oldest body. So a body that arrives at an ordinary pace gets through, also behind a proxy.
 */
export class UnfinishedBodies {
  readonly #limit: number;
  readonly #byAddress = new Map<string, { bytes: number; bodies: Set<Body> }>();
  #bytes = 0;

  constructor(limit = DEFAULT_UNFINISHED_BYTES) {
    this.#limit = limit;
  }

  /** @param drop is called if the body must make room. It no longer counts then. */
  begin(address: string, drop: () => void): { add(bytes: number): void; end(): void } {
    const held = this.#byAddress.get(address) ?? { bytes: 0, bodies: new Set<Body>() };
    const end = (): void => {
      if (!held.bodies.delete(body)) return;
      held.bytes -= body.bytes;
      this.#bytes -= body.bytes;
      if (held.bodies.size === 0) this.#byAddress.delete(address);
    };
    const body: Body = { bytes: 0, drop: () => (end(), drop()) };
    this.#byAddress.set(address, held);
    held.bodies.add(body);
    const add = (bytes: number): void => {
      if (!held.bodies.has(body)) return;
      for (const counted of [body, held]) counted.bytes += bytes + CHUNK_OVERHEAD;
      this.#bytes += bytes + CHUNK_OVERHEAD;
      while (this.#bytes > this.#limit) this.#dropOne();
    };
    return { add, end };
  }

  #dropOne(): void {
    const most = [...this.#byAddress.values()].reduce((one, other) => (other.bytes > one.bytes ? other : one));
    most.bodies.values().next().value?.drop();
  }
}
