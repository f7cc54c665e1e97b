import { headOf, type KeptChange, type KeptEntry, type KeptHead } from '../../fold/kept-events.ts';

/** The kept events of one generation in memory, by scoped key. */
export class MemoryKeptEvents {
  readonly entries = new Map<string, KeptEntry[]>();

  headOf(key: string): KeptHead | undefined {
    return headOf(this.entries.get(key)?.at(-1));
  }

  /** Whether a writer has seen the kept events of each key that it changes. */
  areKnown(rowKeys: string[], changes: KeptChange[]): boolean {
    const seen = new Map(changes.map(({ key, before }) => [key, before]));
    return [...rowKeys, ...seen.keys()].every((key) => {
      const head = this.headOf(key);
      return head?.number === seen.get(key)?.number && head?.until === seen.get(key)?.until;
    });
  }

  apply({ key, dropFrom = Infinity, added }: KeptChange): void {
    const stored = this.entries.get(key) ?? [];
    while ((stored.at(-1)?.number ?? -Infinity) >= dropFrom) stored.pop();
    for (const entry of structuredClone(added)) stored.push(entry);
    this.#set(key, stored);
  }

  load(key: string, since: number): KeptEntry[] {
    const stored = this.entries.get(key) ?? [];
    const lastBefore = stored.findLastIndex(({ until }) => until < since);
    return structuredClone(stored.slice(Math.max(0, lastBefore)));
  }

  hasBefore(time: number): boolean {
    return this.entries.values().some((stored) => stored.some(({ until }) => until < time));
  }

  dropBefore(time: number): void {
    for (const [key, stored] of this.entries)
      this.#set(
        key,
        stored.filter(({ until }) => until >= time),
      );
  }

  #set(key: string, stored: KeptEntry[]): void {
    if (stored.length === 0) this.entries.delete(key);
    else this.entries.set(key, stored);
  }
}
