import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import type { EventStore, LevelChange } from '../port.ts';
import { LEVEL_KINDS } from './kinds.ts';

/** A level's data as it was read. The revision of an absent level is 0. */
export interface Stored<Data> {
  revision: number;
  data: Data;
}

type Listed<Data> = Stored<NonNullable<Data>> & { key: string };
type Reader = Pick<EventStore, 'findLevels'>;
type Lister = Pick<EventStore, 'listLevels'>;

const PAGE = 500;

/**
 * Reads and writes the levels of one kind. A kind with a single level takes no key. The data is not parsed, so the fields
 * that a newer release has written pass through an older process.
 */
export class TypedLevels<Data> {
  readonly absent: Stored<Data>;
  readonly #name: string;

  /** @param initial the data of a level that has never been written. */
  constructor(kind: keyof typeof LEVEL_KINDS, initial: Data) {
    this.#name = LEVEL_KINDS[kind].name;
    this.absent = { revision: 0, data: initial };
  }

  nameOf(key = ''): string {
    return this.#name + key;
  }

  /** Returns a level's data from a source other than the store. @param dataOf finds the data by the level's name. */
  pick(dataOf: (name: string) => unknown, key?: string): Data {
    return (dataOf(this.nameOf(key)) ?? this.absent.data) as Data;
  }

  async read(store: Reader, key?: string): Promise<Stored<Data>> {
    const [level = this.absent] = await store.findLevels([this.nameOf(key)]);
    return level as Stored<Data>;
  }

  /** Reads several levels with one request, in the order of their keys. */
  async readAll(store: Reader, keys: string[]): Promise<Stored<Data>[]> {
    const names = keys.map((key) => this.nameOf(key));
    const found = new Map((names.length > 0 ? await store.findLevels(names) : []).map((each) => [each.name, each]));
    return names.map((name) => (found.get(name) ?? this.absent) as Stored<Data>);
  }

  /** Reads a page of the levels whose keys begin with `prefix`. Large levels may end before `limit`: see `isFullPage`. */
  async list(store: Lister, afterKey: string, limit: number, prefix = ''): Promise<Listed<Data>[]> {
    const levels = await store.listLevels(this.nameOf(prefix), this.nameOf(afterKey), limit, { isPaged: true });
    return levels.map(({ name, revision, data }) => ({
      key: name.slice(this.#name.length),
      revision,
      data: data as NonNullable<Data>,
    }));
  }

  /** Reads all levels whose keys begin with `prefix`, a page at a time. */
  async *pages(store: Lister, prefix = ''): AsyncGenerator<Listed<Data>[]> {
    for (let after: string | undefined = ''; after !== undefined;) {
      const page: Listed<Data>[] = await this.list(store, after, PAGE, prefix);
      after = isFullPage(page, PAGE) ? page.at(-1)?.key : undefined;
      yield page;
    }
  }

  /** Returns the change for an append, which conflicts unless the level still has the revision that was read. */
  toChange(revision: number, data: Data, key?: string): LevelChange & { expected: number; data: Data } {
    return { name: this.nameOf(key), expected: revision, data };
  }

  /** @throws CodedError `stream-conflict` if the level has changed since it had this revision */
  async write(store: Pick<EventStore, 'append'>, revision: number, data: Data, key?: string): Promise<void> {
    await store.append([], { levels: [this.toChange(revision, data, key)] });
  }

  /** Replaces a level's data, whatever it was. */
  async replace(store: Pick<EventStore, 'findLevels' | 'append'>, data: Data, key?: string): Promise<void> {
    await this.write(store, (await this.read(store, key)).revision, data, key);
  }
}
