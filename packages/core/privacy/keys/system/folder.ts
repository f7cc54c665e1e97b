import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { mkdir, open, readdir, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import { privacyErrors } from '../../errors.ts';
import { toIds } from '../missing.ts';
import type { Erasure, KeyStore, PersonalKey } from '../port.ts';

/** The most files that one call has open. */
const FILES_AT_ONCE = 64;

/**
 * Opens a key store in a folder, which the processes of one machine share. Each person has a file of JSON lines in
 * `keys/`, or one in `erased/`. Writers only append lines, so they need no lock. The first write makes the folder.
 */
export function folderKeyStore(url: URL): KeyStore {
  const folder = fileURLToPath(url);
  const keys = new LineFiles<PersonalKey>(path.join(folder, 'keys'));
  const erased = new LineFiles<Erasure>(path.join(folder, 'erased'));
  const isErased = async (name: string) => (await erased.read(name)).length > 0;
  /** Reads a person's keys. The erasure is looked up last, since it is written before the keys are destroyed. */
  const read = async (name: string) => {
    const own = await keys.read(name);
    return (await isErased(name)) ? 'erased' : own;
  };
  const find: KeyStore['find'] = async (subjects) => {
    const found = new Map<string, string[] | 'erased'>();
    await mapFiles(subjects, async (subject) => {
      const own = await read(fileOf(subject));
      if (own === 'erased') found.set(subject, own);
      else if (own.length > 0) found.set(subject, [...new Set(own.map(({ secret }) => secret))]);
    });
    return found;
  };
  /**
   * Reads a person's erasure. If there is one, it destroys any key left over from a crash or from a restored older
   * folder.
   */
  const readErasure = async (name: string) => {
    const found = (await erased.read(name)).slice(0, 1);
    if (found.length > 0) await keys.destroy(name);
    return found;
  };
  return {
    find,
    findIds: async (subjects) => toIds(await find(subjects)),
    async add(added) {
      await mapFiles(added, async ({ subject, secret }) => {
        const name = fileOf(subject);
        const own = await read(name);
        if (own === 'erased' || own.some((each) => each.secret === secret)) return;
        await keys.append(name, { subject, secret });
        if (await isErased(name)) await keys.destroy(name);
      });
    },
    async erase(added) {
      await mapFiles(added, async (erasure) => {
        const name = fileOf(erasure.subject);
        if (!(await isErased(name))) await erased.append(name, erasure);
        await keys.destroy(name);
      });
    },
    discard: async (subjects) => void (await mapFiles(subjects, (subject) => keys.destroy(fileOf(subject)))),
    erasures: async () => (await mapFiles(await erased.names(), readErasure)).flat(),
    countErasures: async () => (await erased.names()).length,
    async *all(onCount) {
      const names = await keys.names();
      onCount?.(names.length);
      while (names.length > 0)
        yield (await mapFiles(names.splice(0, 1_000), read)).flatMap((own) => (own === 'erased' ? [] : own));
    },
    close: () => Promise.resolve(),
  };
}

/** Returns the name of a person's file. A digest fits every file system, whatever the id. */
function fileOf(subject: string): string {
  return createHash('sha256').update(subject).digest('hex');
}

function mapFiles<Item, Result>(items: Item[], work: (item: Item) => Promise<Result>): Promise<Result[]> {
  return mapInBatches(items, FILES_AT_ONCE, work).catch(unavailable);
}

function unavailable(cause: unknown): never {
  throw privacyErrors.error('keys-unavailable', `the folder of personal keys: ${errorMessage(cause)}`, { cause });
}

/** Makes a handler for errors that answers with `instead` if a file does not exist. */
function ifAbsent<Value>(instead: Value): (error: NodeJS.ErrnoException) => Value {
  return (error) => {
    if (error.code !== 'ENOENT') throw error;
    return instead;
  };
}

/** A folder of files with one JSON value a line, which only their owner can read. */
class LineFiles<Line> {
  readonly #folder: string;
  /** Files that are written at the same time share a flush of their folder. */
  readonly #flushes = new Batcher<void, void>({
    send: () => sync(this.#folder).then(() => []),
    weigh: () => 0,
    maxWeight: 0,
  });

  /** A file is read in turn with its appends, so no key is used before it is on the disk. */
  readonly #turns = new KeyedQueue();

  constructor(folder: string) {
    this.#folder = folder;
  }

  async names(): Promise<string[]> {
    const all = await readdir(this.#folder).catch(ifAbsent([])).catch(unavailable);
    return all.filter((name) => /^[0-9a-f]{64}$/.test(name));
  }

  /** Reads a file's lines. It skips one that a crash has cut off, whose write was never confirmed. */
  async read(name: string): Promise<Line[]> {
    const file = path.join(this.#folder, name);
    // Most files that are asked for do not exist, and a failed read costs many times as much as this question.
    if (!statSync(file, { throwIfNoEntry: false })) return [];
    const text = await this.#turns.run([name], () => readFile(file, 'utf8')).catch(ifAbsent(''));
    return text.split('\n').flatMap((line) => {
      try {
        return line === '' ? [] : [JSON.parse(line) as Line];
      } catch {
        return [];
      }
    });
  }

  append(name: string, line: Line): Promise<void> {
    return this.#turns.run([name], () => this.#write(name, line));
  }

  async #write(name: string, line: Line): Promise<void> {
    const made = await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    const file = await open(path.join(this.#folder, name), 'a', 0o600);
    await file
      .write(`\n${JSON.stringify(line)}\n`)
      .then(() => file.sync())
      .finally(() => file.close());
    await this.#flushes.add();
    for (const each of made === undefined ? [] : ['..', '../..']) await sync(path.join(this.#folder, each));
  }

  /** Overwrites a file, and removes it. */
  async destroy(name: string): Promise<void> {
    const file = await open(path.join(this.#folder, name), 'r+').catch(ifAbsent(undefined));
    if (!file) return;
    try {
      await file.writeFile(Buffer.alloc((await file.stat()).size));
      await file.sync();
    } finally {
      await file.close();
    }
    await rm(path.join(this.#folder, name), { force: true });
    await sync(this.#folder);
  }
}

async function sync(folder: string): Promise<void> {
  const handle = await open(folder);
  await handle.sync().finally(() => handle.close());
}
