import { createHash } from 'node:crypto';
import { chown, mkdir, open } from 'node:fs/promises';
import path from 'node:path';
import type { SystemAccount } from '../postgres/binaries.ts';
import type { Contents } from './contents.ts';

const CHUNK_BYTES = 1 << 20;
/** The number of concurrent fsync calls. The file system commits several files together when their syncs overlap. */
const SYNCS_AT_ONCE = 64;

export interface Progress {
  /** Aborts the work. */
  signal?: AbortSignal;
  onProgress?(bytes: number, of: number): void;
}

/** Writes files that only their owner can read beneath one folder, and lists them with their checksums. */
export class FolderWriter {
  readonly folders: Contents['folders'] = [];
  readonly files: Contents['files'] = [];
  readonly #root: string;
  readonly #progress: Progress;
  readonly #buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  #written = 0;
  #expected = 0;

  /** @param root a folder that already exists. */
  constructor(root: string, progress: Progress = {}) {
    this.#root = root;
    this.#progress = progress;
  }

  expect(bytes: number): void {
    this.#expected = bytes;
  }

  async folder(name: string): Promise<void> {
    await mkdir(path.join(this.#root, name), { mode: 0o700 });
    this.folders.push(name);
  }

  /** @returns the checksum of what was written */
  async copy(name: string, source: string): Promise<string> {
    const file = await open(source);
    const buffer = this.#buffer;
    const next = async () => buffer.subarray(0, (await file.read(buffer)).bytesRead);
    return this.#write(name, next).finally(() => file.close());
  }

  async write(name: string, content: Buffer): Promise<void> {
    const chunks = [content];
    await this.#write(name, () => Promise.resolve(chunks.pop() ?? Buffer.alloc(0)));
  }

  /** Gives a folder, and all that was written beneath it, to another account. */
  async handOver(folder: string, { uid, gid }: SystemAccount): Promise<void> {
    for (const name of this.#names())
      if (`${name}/`.startsWith(`${folder}/`)) await chown(path.join(this.#root, name), uid, gid);
  }

  /** Flushes all written files and folders to disk (fsync). */
  async sync(): Promise<void> {
    const names = [...this.#names(), '.'];
    while (names.length > 0) {
      this.#progress.signal?.throwIfAborted();
      await Promise.all(names.splice(0, SYNCS_AT_ONCE).map((name) => syncPath(path.join(this.#root, name))));
    }
  }

  #names(): string[] {
    return [...this.files.map(({ name }) => name), ...this.folders];
  }

  /**
   * Writes a file chunk by chunk, and returns its checksum.
   * @param next returns the next chunk; an empty one at the end.
   */
  async #write(name: string, next: () => Promise<Buffer>): Promise<string> {
    const hash = createHash('sha256');
    let bytes = 0;
    const file = await open(path.join(this.#root, name), 'wx', 0o600);
    try {
      for (let chunk = await next(); chunk.length > 0; chunk = await next()) {
        this.#progress.signal?.throwIfAborted();
        await file.writeFile(chunk);
        hash.update(chunk);
        bytes += chunk.length;
        this.#written += chunk.length;
        this.#progress.onProgress?.(this.#written, Math.max(this.#written, this.#expected));
      }
    } finally {
      await file.close();
    }
    const sha256 = hash.digest('hex');
    this.files.push({ name, bytes, sha256 });
    return sha256;
  }
}

/** Flushes a file, or the entries of a folder, to disk (fsync). */
export async function syncPath(target: string): Promise<void> {
  const file = await open(target);
  await file.sync().finally(() => file.close());
}
