import { MAX_AWAITED_WRITES } from '@tradewind/core/http/write-token.ts';

/** A write is forgotten after this time, so that one whose event is parked does not fail every later read. */
const REMEMBERED_MS = 60_000;

interface OwnWrite {
  token: string;
  version: number;
  at: number;
  /** The tenant of the token that it was made with, as `Who` has it. */
  tenant: string | undefined;
  /** The routes that have shown this write, each with the tenant of its reader, and so need not wait for it again. */
  shownBy: Set<string>;
}

/** Remembers the newest write of a client to each stream, for its reads to wait for. */
export class OwnWrites {
  readonly #byStream = new Map<string, OwnWrite>();

  add(token: string, tenant: string | undefined, now: number): void {
    const [service, version, stream] = token.split('.');
    const name = `${service}.${stream}`;
    if ((this.#byStream.get(name)?.version ?? -1) >= Number(version)) return;
    this.#byStream.delete(name);
    this.#byStream.set(name, { token, version: Number(version), at: now, tenant, shownBy: new Set() });
    // One place is left for a token that the caller passes to a read.
    for (const oldest of [...this.#byStream.keys()].slice(0, 1 - MAX_AWAITED_WRITES)) this.#byStream.delete(oldest);
  }

  /** Returns the tokens that a read of a route must wait for, and a function to call once it has been answered. */
  awaitedBy(route: string, tenant: string | undefined, now: number): { tokens: string[]; markShown(): void } {
    // The views of one tenant never show the writes of another.
    const mayShow = (write: OwnWrite) => write.tenant === undefined || tenant === undefined || write.tenant === tenant;
    const reader = `${route} ${tenant}`;
    const awaited = [...this.#byStream.values()].filter(
      (write) => now - write.at < REMEMBERED_MS && !write.shownBy.has(reader) && mayShow(write),
    );
    return {
      tokens: awaited.map(({ token }) => token),
      markShown: () => awaited.forEach(({ shownBy }) => shownBy.add(reader)),
    };
  }
}
