import { hash, randomBytes } from 'node:crypto';
import { appendFileSync, closeSync, createReadStream, existsSync, fsyncSync, mkdirSync, openSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { addEntry, type Entry, type History } from './history.ts';

type Line = Entry | { secret: string };

/**
 * The record of the rows that were sent through one route, as a file that is only appended to. It has no values, only
 * digests under its own secret. The platform never gets that secret, so its stored keys confirm no guess at a row.
 */
export class Journal {
  /** What the journal had when it was opened. */
  readonly history: History = new Map();
  #secret: string | undefined;
  #descriptor: number | undefined;

  /** Reads a journal, which need not exist, and changes nothing. */
  static async read(file: string): Promise<Journal> {
    const journal = new Journal();
    if (!existsSync(file)) return journal;
    for await (const text of createInterface({ input: createReadStream(file) })) {
      const line = parseLine(text);
      if (Array.isArray(line)) addEntry(journal.history, line);
      else journal.#secret ??= line?.secret;
    }
    return journal;
  }

  /** Opens a journal for writing. Each run offers a secret and takes the first in the file, so two runs at once agree. */
  static async open(file: string): Promise<Journal> {
    mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    const descriptor = openSync(file, 'a', 0o600);
    append(descriptor, { secret: randomBytes(32).toString('base64url') });
    fsyncSync(descriptor);
    const journal = await Journal.read(file);
    journal.#descriptor = descriptor;
    return journal;
  }

  /** Hashes a text with the secret. Only a prefix is used, which rules out length-extension attacks. */
  digest(text: string): string {
    return hash('sha256', `${this.#secret}\n${text}`, 'base64url').slice(0, 20);
  }

  /** Appends an entry. The entry survives a kill of this process as soon as the call returns. */
  record(entry: Entry): void {
    if (this.#descriptor === undefined) throw new Error('the journal is not open for writing');
    append(this.#descriptor, entry);
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }
}

/** The line end comes first, so that a line which a full disk has cut short does not spoil the next one. */
function append(descriptor: number, line: Line): void {
  appendFileSync(descriptor, `\n${JSON.stringify(line)}`);
}

/** Parses a line; undefined if it was cut short. The entry before it then counts, which is safe. */
function parseLine(text: string): Line | undefined {
  try {
    return JSON.parse(text) as Line;
  } catch {
    return undefined;
  }
}
