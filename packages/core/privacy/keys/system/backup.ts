import { createHash } from 'node:crypto';
import { link, open, rm } from 'node:fs/promises';
import { z } from 'zod';
import { erasureSchema } from '../../erasure-journal.ts';
import { enclosingSubjectOf } from '../../tenant-erasure.ts';
import type { KeyStore } from '../port.ts';

const FORMAT = 'tradewind-personal-keys/1';
const ERASURES_A_LINE = 1_000;

/** A backup has one JSON value a line: its format, the erasures, the keys, and the checksum of all that. */
const lineSchema = z.union([
  z.strictObject({ format: z.literal(FORMAT) }),
  z.strictObject({ erased: z.array(erasureSchema) }),
  z.strictObject({ keys: z.array(z.strictObject({ subject: z.string(), secret: z.string() })) }),
  z.strictObject({ sha256: z.string() }),
]);
type Line = z.infer<typeof lineSchema>;

export interface KeyCounts {
  keys: number;
  erased: number;
}

type OnProgress = (keys: number, of: number) => void;

/**
 * Writes all keys and erasures into a new file, which only its owner can read. The file appears once it is whole.
 * @throws the file system's error, such as `EEXIST`; CodedError `keys-unavailable`
 */
export async function backUpKeys(store: KeyStore, file: string, onProgress?: OnProgress): Promise<KeyCounts> {
  const unfinished = `${file}.${process.pid}.unfinished`;
  const handle = await open(unfinished, 'wx', 0o600);
  try {
    const hash = createHash('sha256');
    const write = (line: Line) => {
      const text = JSON.stringify(line);
      hash.update(text);
      return handle.writeFile(`${text}\n`);
    };
    const erasures = await store.erasures();
    const counts = { keys: 0, erased: erasures.length };
    await write({ format: FORMAT });
    while (erasures.length > 0) await write({ erased: erasures.splice(0, ERASURES_A_LINE) });
    let of = 0;
    for await (const keys of store.all((count) => (of = count))) {
      await write({ keys });
      counts.keys += keys.length;
      onProgress?.(counts.keys, of);
    }
    await write({ sha256: hash.copy().digest('hex') });
    await handle.sync();
    await link(unfinished, file);
    return counts;
  } finally {
    await handle.close();
    await rm(unfinished);
  }
}

/**
 * Adds a backup to a store, after checking all of it. It removes no live key, and adds none of an erased person
 * or a deleted tenant.
 * @returns the backup's counts, and how many of its keys were left out for that reason
 * @throws Error in one line for a user; CodedError `keys-unavailable`
 */
export async function restoreKeys(
  store: KeyStore,
  file: string,
  onProgress?: OnProgress,
): Promise<KeyCounts & { leftOut: number }> {
  let of = 0;
  await readLines(file, (line) => void (of += 'keys' in line ? line.keys.length : 0));
  const counts = { keys: 0, erased: 0, leftOut: 0 };
  await readLines(file, async (line) => {
    if ('erased' in line) {
      await store.erase(line.erased);
      counts.erased += line.erased.length;
    } else if ('keys' in line) {
      const tenants = await store.findIds([...new Set(line.keys.map(({ subject }) => enclosingSubjectOf(subject)))]);
      await store.add(line.keys.filter(({ subject }) => tenants.get(enclosingSubjectOf(subject)) !== 'erased'));
      const found = await store.findIds(line.keys.map(({ subject }) => subject));
      counts.leftOut += line.keys.filter(({ subject }) => (found.get(subject) ?? 'erased') === 'erased').length;
      counts.keys += line.keys.length;
      onProgress?.(counts.keys, of);
    }
  });
  return counts;
}

async function readLines(file: string, take: (line: Line) => Promise<void> | undefined): Promise<void> {
  const damaged = new Error(`nothing was restored: ${file} is not a complete backup of personal keys`);
  const handle = await open(file);
  try {
    const hash = createHash('sha256');
    let isWhole = false;
    for await (const text of handle.readLines()) {
      const line = lineSchema.safeParse(parseJson(text)).data;
      if (!line) throw damaged;
      isWhole = 'sha256' in line && line.sha256 === hash.copy().digest('hex');
      hash.update(text);
      await take(line);
    }
    if (!isWhole) throw damaged;
  } finally {
    await handle.close();
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
